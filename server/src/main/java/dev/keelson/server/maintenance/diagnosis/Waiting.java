package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.NotReadyReason.Code;
import dev.keelson.server.support.ShellCommand;

/** What to do about a process that runs but does not serve. */
final class Waiting {
  static final String RECOVER =
      "If a majority has permanently lost its data, stop all members and run `keelson recover"
          + " DATA_DIR` on the members that still have data.";

  static final String KEEP = "Keep its data directory, and repair the members that started empty.";

  private Waiting() {}

  private static Code codeOf(Probe probe) {
    return probe.pages().health().waitsFor().map(NotReadyReason::code).orElse(Code.UNKNOWN);
  }

  /** The only reason with which a member still accepts requests. */
  static boolean startedEmpty(Probe probe) {
    return codeOf(probe) == Code.STARTED_EMPTY;
  }

  static String problem(Probe probe) {
    return (startedEmpty(probe) ? "fails its health check: " : "is running but not serving: ")
        + probe.pages().health().reason();
  }

  /** Whether it waits for nothing but other members, so that a lost majority may be the cause. */
  static boolean waitsForQuorum(Probe probe) {
    return codeOf(probe).advice().isEmpty();
  }

  static String advice(Probe probe, boolean hasQuorum, ClusterView cluster) {
    var code = codeOf(probe);
    if (code == Code.MOVED) {
      var values = probe.pages().health().waitsFor().orElseThrow().values();
      var update =
          ShellCommand.of("keelson member update", values.isEmpty() ? "ID" : values.get(2))
              .with("--peer-urls=" + (values.isEmpty() ? "URL" : values.get(3)));
      return code.advice().orElseThrow().formatted(cluster.command(update));
    }
    if (!hasQuorum && code == Code.NOT_JOINED && probe.revision() > 1) {
      return ("It holds revision %d, but has never had a quorum. If it was restored from a"
              + " backup, restore the other members from the same backup with `keelson"
              + " snapshot restore`, and start them. Members that start empty cannot join it.")
          .formatted(probe.revision());
    }
    if (waitsForQuorum(probe) && cluster.probes().anyMatch(Waiting::startedEmpty)) {
      return KEEP;
    }
    return code.advice()
        .orElse(
            hasQuorum
                ? "If it has just started, wait. Otherwise check its server log, and the network"
                    + " between the peer URLs."
                : "Start the other members, or restore connectivity to them. " + RECOVER);
  }
}
