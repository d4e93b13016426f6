package dev.keelson.cli.ctl;

import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.cli.ctl.print.Escaped;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Effects of a valid {@code quota set} that the user may not have intended. */
final class QuotaNotes {
  private QuotaNotes() {}

  static Optional<String> removedLimits(QuotaRule old, QuotaRule now) {
    String flags =
        removed("bytes", old.getMaxBytes(), now.getMaxBytes())
            + removed("keys", old.getMaxKeys(), now.getMaxKeys())
            + removed("write-rate", old.getWritesPerSecond(), now.getWritesPerSecond())
            + removed("read-rate", old.getReadBytesPerSecond(), now.getReadBytesPerSecond());
    return flags.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the quota no longer has" + flags + ". Repeat each limit that you want to keep.");
  }

  private static String removed(String flag, long old, long now) {
    return old != 0 && now == 0 ? " --" + flag + "=" + old : "";
  }

  static List<String> missingSlashes(QuotaStatus quota) {
    String pattern = Escaped.line(quota.getRule().getPattern());
    var notes = new ArrayList<String>();
    if (!pattern.endsWith("/")) {
      notes.add(
          "the pattern has no final slash, so it also covers " + pattern + "2/, for example.");
    }
    if (!pattern.startsWith("/") && quota.getPrefixCount() == 0 && !quota.getCounting()) {
      notes.add("the quota covers no keys yet, and its pattern does not start with a slash.");
    }
    return notes;
  }
}
