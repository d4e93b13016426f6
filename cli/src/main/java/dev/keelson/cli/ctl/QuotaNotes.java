package dev.keelson.cli.ctl;

import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.ClientSelector;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.api.usage.ClientsRequest;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.maintenance.usage.LoadReport;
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

  /** A mistyped name would otherwise limit nobody, unnoticed. */
  static Optional<String> unseenClient(ClientSelector selector, Session session)
      throws CtlException {
    var request =
        ClientsRequest.newBuilder().setLimit(LoadReport.MAX_ROWS).setWindowSeconds(60).build();
    try {
      boolean seen =
          session.readLocally(InspectGrpc.getClientsMethod(), request).getClientsList().stream()
              .anyMatch(one -> ClientSelectors.matches(selector, one.getName(), one.getAddress()));
      return seen
          ? Optional.empty()
          : Optional.of(
              session
                  .followUp()
                  .in(
                      "`keelson top` shows no such client in the last minute. Check the"
                          + " spelling."));
    } catch (KeelsonException e) {
      return Optional.empty(); // the quota is set
    }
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
