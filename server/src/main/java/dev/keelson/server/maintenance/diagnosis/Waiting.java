package dev.keelson.server.maintenance.diagnosis;

import java.util.List;
import java.util.regex.Pattern;

/** What to do about a process that runs but does not serve, by the reason in {@code /health}. */
public final class Waiting {
  private static final String WAITS = "WAITS FOR ";
  private static final String NOT_JOINED = "NOT JOINED";

  /** The only reason with which a member still accepts requests. */
  private static final String STARTED_EMPTY = "this cluster started empty";

  static final String RECOVER =
      "If a majority has permanently lost its data, stop all members and run `keelson recover"
          + " DATA_DIR` on the members that still have data.";

  public static final String RESTORE_ALL =
      "Stop all members, move their data directories aside, and restore every member from the same"
          + " backup and revision with `keelson snapshot restore`.";

  static final String KEEP = "Keep its data directory, and repair the members that started empty.";

  /** The command in the reason of a process at another address than its member's. */
  private static final Pattern UPDATE =
      Pattern.compile("keelson (member update [0-9a-f]+) --peer-urls=(\\S+)");

  /** The advice for the reasons that contain one of these phrases; the first match counts. */
  private record Remedy(List<String> phrases, String advice) {}

  private static final List<Remedy> REMEDIES =
      List.of(
          new Remedy(
              List.of("room on its disk"),
              "Delete other files on its disk, or enlarge the disk. The member then resumes"
                  + " automatically."),
          new Remedy(
              List.of("the etcd data of", "to found the cluster"),
              "The takeover from etcd needs every member. Stop etcd on the machines named, and"
                  + " start Keelson there on etcd's data directory."),
          new Remedy(
              List.of("without its etcd data"),
              "Stop the member named, and start it on its etcd data directory."),
          new Remedy(
              List.of("another process"),
              "Two processes use the same --name. Stop the one that was started by mistake."),
          new Remedy(
              List.of("the data of the others", "the others to take it back"),
              "It is rejoining the cluster. Run doctor again in a minute."),
          new Remedy(
              List.of(STARTED_EMPTY),
              "Save the new writes with `keelson snapshot save` if you need them. If the members"
                  + " that started empty only lack their volumes, stop them, mount the volumes and"
                  + " start them. Otherwise restore a backup. "
                  + RESTORE_ALL),
          new Remedy(
              List.of("went on without this data"),
              "The cluster has continued without this member. Move its data directory aside, and"
                  + " start it with an empty one."),
          new Remedy(
              List.of("a leader that can take it back"),
              "Finish the upgrade, or make an upgraded member the leader with `keelson"
                  + " move-leader`. Otherwise check that it can reach the leader's peer URL."),
          new Remedy(
              List.of("certificate"),
              "Give it a peer certificate that is valid for the host of its peer URL. If this is a"
                  + " second process with the name of a member, stop it."),
          new Remedy(
              List.of("has removed this member", "it was removed"),
              "It was removed from the cluster. Stop it."),
          new Remedy(
              List.of("an operator"),
              "It cannot rejoin automatically. Check its flags and its server log, or replace it"
                  + " with `keelson member remove` and `keelson member add`."));

  private Waiting() {}

  /** Whether this reason of {@code /health} says that the process is not part of its cluster. */
  public static boolean isReason(String reason) {
    return reason.startsWith(WAITS) || reason.equals(NOT_JOINED);
  }

  static boolean startedEmpty(Probe probe) {
    return probe.pages().unhealthy().contains(STARTED_EMPTY);
  }

  static String problem(Probe probe) {
    String reason = probe.pages().unhealthy();
    return (startedEmpty(probe) ? "fails its health check: " : "is running but not serving: ")
        + reason;
  }

  /** Whether it waits for nothing but other members, so that a lost majority may be the cause. */
  static boolean waitsForQuorum(Probe probe) {
    return REMEDIES.stream().noneMatch(remedy -> matches(remedy, probe));
  }

  static String advice(Probe probe, boolean hasQuorum, ClusterView cluster) {
    var update = UPDATE.matcher(probe.pages().unhealthy());
    if (update.find()) {
      return "If this is a second process with the name of a member, stop it. If the member has"
          + " moved here, run %s."
              .formatted(
                  cluster.command(
                      update.group(1) + " --peer-urls=" + Words.forShell(update.group(2))));
    }
    if (!hasQuorum && probe.pages().unhealthy().equals(NOT_JOINED) && probe.revision() > 1) {
      return "It holds revision %d, but has never had a quorum. If it was restored from a backup,"
              .formatted(probe.revision())
          + " restore the other members from the same backup with `keelson snapshot restore`, and"
          + " start them. Members that start empty cannot join it.";
    }
    if (waitsForQuorum(probe) && cluster.probes().anyMatch(Waiting::startedEmpty)) {
      return KEEP;
    }
    return REMEDIES.stream()
        .filter(remedy -> matches(remedy, probe))
        .map(Remedy::advice)
        .findFirst()
        .orElse(
            hasQuorum
                ? "If it has just started, wait. Otherwise check its server log, and the network"
                    + " between the peer URLs."
                : "Start the other members, or restore connectivity to them. " + RECOVER);
  }

  private static boolean matches(Remedy remedy, Probe probe) {
    return remedy.phrases.stream().anyMatch(probe.pages().unhealthy()::contains);
  }
}
