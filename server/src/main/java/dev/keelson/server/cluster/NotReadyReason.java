package dev.keelson.server.cluster;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Why a running process does not serve. The code is stable; the text is for people, and may quote
 * names that peers have chosen.
 */
public record NotReadyReason(Code code, String text) {
  public static final String RESTORE_ALL =
      "Stop all members, move their data directories aside, and restore every member from the same"
          + " backup and revision with `keelson snapshot restore`.";

  private static final String WAITS = "WAITS FOR ";
  private static final String REJOINS =
      "It is rejoining the cluster. Run doctor again in a minute.";
  private static final String IMPORTS =
      "The takeover from etcd needs every member. Stop etcd on the machines named, and start"
          + " Keelson there on etcd's data directory.";
  private static final String SAME_NAME =
      "Two processes use the same --name. Stop the one that was started by mistake.";
  private static final String STOP = "It was removed from the cluster. Stop it.";

  /** No advice: the process needs only other members, so the cluster's state decides what helps. */
  private static final String NEEDS_QUORUM = "";

  /** The texts are released: older members and scripts match them. More general ones come last. */
  public enum Code {
    NOT_JOINED("NOT JOINED", NEEDS_QUORUM),
    STALLED(
        "no progress: %s",
        "Check its disk and its server log. If the disk works, restart the member."),
    SHEDDING(
        "recovery from a stall: %s",
        "Its clients have moved to the other members. Check its disk latency, CPU load and network."
            + " It takes clients again automatically once it keeps up."),
    DISK_FULL(
        "room on its disk",
        "Delete other files on its disk, or enlarge the disk. The member then resumes"
            + " automatically."),
    CORRUPT(
        "the repair of its corrupt data in %s",
        "Keep its data, check that disk, and start any member that is down. If the cluster has"
            + " permanently lost its quorum, run `keelson recover` on an intact member. Without"
            + " one, restore a backup with `keelson snapshot restore`, or save the readable keys"
            + " with `keelson snapshot salvage`."),
    CANNOT_COMMIT(
        "a majority to store its writes: no commit for %s ms",
        "Start any member that is down. Check the WAL disks of all members, and the network"
            + " between their peer URLs. Leadership moves automatically if another member can"
            + " commit."),
    NO_PEER("another member to answer", NEEDS_QUORUM),
    NO_LEADER("a leader", NEEDS_QUORUM),
    NO_QUORUM("a majority of the members", NEEDS_QUORUM),
    REJOINING("the others to take it back", REJOINS),
    CATCHING_UP("the data of the others", REJOINS),
    UNREACHABLE(
        "the leader to reach it at %s",
        "The leader cannot connect to its peer URL. Check its --listen-peer-urls, DNS, the firewall"
            + " and peer TLS."),
    LEADER_IGNORES_REJOIN(
        "a leader that can take it back: a majority answers, but the leader is unreachable or runs"
            + " a release without rejoin; upgrade the leader, or replace this member by hand",
        "Finish the upgrade, or make an upgraded member the leader with `keelson move-leader`."
            + " Otherwise check that it can reach the leader's peer URL."),
    NAME_IN_USE("the end of another process that serves under its name", SAME_NAME),
    NAME_CONTESTED("the end of another process that wants its name", SAME_NAME),
    MOVED(
        "an operator: the cluster has %s at %s, where this process does not answer; if the member"
            + " has moved, run keelson member update %x --peer-urls=%s",
        "If this is a second process with the name of a member, stop it. If the member has moved"
            + " here, run %s."),
    WRONG_CERTIFICATE(
        "an operator: %s; if the member has moved, run keelson member update",
        "Give it a peer certificate that is valid for the host of its peer URL. If this is a second"
            + " process with the name of a member, stop it."),
    REMOVED("an operator: it was removed from the cluster", STOP),
    STARTED_EMPTY(
        "an operator: this cluster started empty, but the member at %s holds other data",
        "Save the new writes with `keelson snapshot save` if you need them. If the members that"
            + " started empty only lack their volumes, stop them, mount the volumes and start them."
            + " Otherwise restore a backup. "
            + RESTORE_ALL),
    IMPORT_STARTING("the other members", NEEDS_QUORUM),
    IMPORT_NEEDS_MEMBERS("the etcd data of %s", IMPORTS),
    IMPORT_BY_NEWEST("%s to found the cluster, since it has the newest data", IMPORTS),
    IMPORT_BY_OTHER("%s to found the cluster", IMPORTS),
    IMPORT_REMOVED("an operator: etcd's cluster has removed this member; stop it", STOP),
    IMPORT_OUTDATED(
        "an operator: the cluster went on without this data; put it away",
        "The cluster has continued without this member. Move its data directory aside, and start it"
            + " with an empty one."),
    IMPORT_PEER_EMPTY(
        "an operator: %x was started without its etcd data",
        "Stop the member named, and start it on its etcd data directory."),
    CANNOT_REJOIN(
        "an operator: %s",
        "It cannot rejoin automatically. Check its flags and its server log, or replace it with"
            + " `keelson member remove` and `keelson member add`."),
    UNKNOWN("%s", NEEDS_QUORUM);

    private final String template;
    private final String advice;

    Code(String template, String advice) {
      this.template = template;
      this.advice = advice;
    }

    /** The reason, with these values in its text. */
    public NotReadyReason with(Object... values) {
      return new NotReadyReason(this, template.formatted(values));
    }

    /** As {@code /health} and the peer protocol spell it. */
    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Empty if the process only needs a quorum of the others. */
    public Optional<String> advice() {
      return Optional.of(advice).filter(text -> !text.isEmpty());
    }

    String template() {
      return template;
    }

    private Matcher match(String text) {
      String groups =
          Pattern.quote(template).replace("%s", "\\E(.*)\\Q").replace("%x", "\\E([0-9a-f]+)\\Q");
      return Pattern.compile(groups, Pattern.DOTALL).matcher(text);
    }
  }

  /**
   * Reads a reason that another process has sent.
   *
   * @param code empty from releases up to bd29d172, whose texts are matched instead
   */
  public static NotReadyReason parse(String code, String text) {
    return Stream.of(Code.values())
        .filter(known -> known.id().equals(code))
        .findFirst()
        .or(() -> Stream.of(Code.values()).filter(known -> known.match(text).matches()).findFirst())
        .map(known -> new NotReadyReason(known, text))
        .orElseThrow();
  }

  /** Reads the fields of {@code /health}; empty for the reasons that etcd has too. */
  public static Optional<NotReadyReason> parseHealth(String code, String reason) {
    var parsed = parse(code, reason.startsWith(WAITS) ? reason.substring(WAITS.length()) : reason);
    return Optional.of(parsed).filter(known -> known.healthText().equals(reason));
  }

  /** The field {@code reason} of {@code /health}. */
  public String healthText() {
    return code == Code.NOT_JOINED || code == Code.STALLED ? text : WAITS + text;
  }

  /** Whether the member's own store is current, so that it serves reads as well as any other. */
  public boolean servesReads() {
    return code == Code.CANNOT_COMMIT;
  }

  /** The values in the text, as far as it has the form of its code. */
  public List<String> values() {
    var match = code.match(text);
    return match.matches()
        ? IntStream.rangeClosed(1, match.groupCount()).mapToObj(match::group).toList()
        : List.of();
  }
}
