package dev.keelson.cli.undo;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.server.support.values.Frames;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValueDiffTest {
  @Test
  void compressedValuesAreComparedUnlessTheyAreSecrets() {
    var old = copyFromUtf8("old");
    var secret = copyFromUtf8("kind: Secret\ndata:\n  p: hunter2");

    assertThat(diff(Frames.stored(old), Frames.deflated(copyFromUtf8("new"))))
        .contains("-old", "+new");
    assertThat(diff(old, Frames.stored(old))).containsExactly("(binary: 3 bytes before, 12 after)");
    assertThat(diff(old, Frames.deflated(secret)))
        .singleElement()
        .asString()
        .startsWith("(masked Secret");
  }

  private static List<String> diff(ByteString before, ByteString after) {
    return ValueDiff.of(new Step(Action.OVERWRITE, version(after), version(before), 0));
  }

  private static Version version(ByteString value) {
    return new Version(KeyValue.newBuilder().setKey(copyFromUtf8("/key")).setValue(value).build());
  }
}
