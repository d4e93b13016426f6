package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.cli.history.UnifiedDiff;
import dev.keelson.server.support.values.ValueDecoder;
import java.util.List;

/** Shows how a step changes the value of its key. */
final class ValueDiff {
  private static final ValueDecoder DECODER = new ValueDecoder(List.of());

  private ValueDiff() {}

  /** Returns the lines of a unified diff, or one line that describes values that are not shown. */
  static List<String> of(Step step) {
    ByteString before = step.found().kv().getValue();
    ByteString after = step.wanted().kv().getValue();
    if (before.equals(after)) {
      return List.of();
    }
    var from = DECODER.visibleContent(step.key(), before);
    var to = DECODER.visibleContent(step.key(), after);
    boolean masked = from.isEmpty() || to.isEmpty();
    // Equal contents differ only in their compression.
    if (masked || !isText(from.get()) || !isText(to.get()) || from.equals(to)) {
      return List.of(
          "(%s: %s bytes before, %s after)"
              .formatted(
                  masked ? "masked Secret" : "binary",
                  TextReport.number(before.size()),
                  TextReport.number(after.size())));
    }
    return UnifiedDiff.of(from.get().toStringUtf8(), to.get().toStringUtf8());
  }

  private static boolean isText(ByteString value) {
    return value.isValidUtf8() && value.toStringUtf8().indexOf(0) < 0;
  }
}
