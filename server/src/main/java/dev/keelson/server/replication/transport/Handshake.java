package dev.keelson.server.replication.transport;

import dev.keelson.api.command.Capabilities;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Refusal;
import dev.keelson.api.peer.Welcome;
import dev.keelson.api.timeline.RestoredState;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.cluster.version.Features;
import dev.keelson.server.datadir.PeerIncarnations;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Decides whether two members may talk. Works on values alone; the connections act on it. */
final class Handshake {
  /** "KEEL": the other side speaks our protocol at all. */
  static final int MAGIC = 0x4b45454c;

  /** Rises when an older member could not understand our messages. */
  static final int PROTOCOL_VERSION = 1;

  private final ServerIdentity self;
  private final PeerIncarnations disks;
  private final String serverVersion;
  private final Supplier<ClusterVersion> clusterVersion;
  private final Supplier<RestoredState> restored;
  private final BooleanSupplier hasFormed;
  private final Supplier<String> timeline;
  private final long process;

  Handshake(
      ServerIdentity self,
      PeerIncarnations disks,
      String serverVersion,
      Supplier<ClusterVersion> clusterVersion,
      Supplier<RestoredState> restored,
      BooleanSupplier hasFormed,
      Supplier<String> timeline,
      long process) {
    this.process = process;
    this.timeline = timeline;
    this.restored = restored;
    this.hasFormed = hasFormed;
    this.clusterVersion = clusterVersion;
    this.self = self;
    this.disks = disks;
    this.serverVersion = serverVersion;
  }

  Hello.Builder hello(long peer, Hello.Purpose purpose, MemberTable members) {
    return identify(self, peer, purpose)
        .addAllPeerUrls(members.find(self.memberId()).map(Member::peerUrls).orElse(List.of()))
        .setMembersVersion(members.version())
        .setServerVersion(serverVersion)
        .setRestored(restored.get())
        .setTimeline(timeline.get())
        .setProcess(process);
  }

  /** The part of a hello that a member knows without its store. */
  static Hello.Builder identify(ServerIdentity self, long peer, Hello.Purpose purpose) {
    return Hello.newBuilder()
        .setMagic(MAGIC)
        .setProtocolVersion(PROTOCOL_VERSION)
        .setClusterId(self.clusterId())
        .setFromMember(self.memberId())
        .setIncarnation(self.incarnation())
        .setToMember(peer)
        .setPurpose(purpose)
        .setSpeaks(ClusterVersion.NEWEST)
        .setCapabilities(Features.OWN);
  }

  Welcome welcome() {
    return Welcome.newBuilder()
        .setProtocolVersion(PROTOCOL_VERSION)
        .setClusterId(self.clusterId())
        .setMember(self.memberId())
        .setServerVersion(serverVersion)
        .setIncarnation(self.incarnation())
        .setSpeaks(ClusterVersion.NEWEST)
        .setCapabilities(Features.OWN)
        .setAcceptsQueries(true)
        .setProcess(process)
        .build();
  }

  /** What we answer to a caller; empty if it is welcome. */
  Optional<Refusal> judge(Hello hello, MemberTable members) throws FrameException {
    if (hello.getMagic() != MAGIC) {
      throw new FrameException(
          "invalid magic number in the handshake: " + Integer.toHexString(hello.getMagic()));
    }
    if (hello.getProtocolVersion() != PROTOCOL_VERSION) {
      return refuse(
          Refusal.Reason.PROTOCOL_VERSION,
          "protocol version is " + PROTOCOL_VERSION + ", not " + hello.getProtocolVersion());
    }
    if (hello.getClusterId() != self.clusterId()) {
      return refuse(
          Refusal.Reason.CLUSTER_ID,
          "cluster id is " + hex(self.clusterId()) + ", not " + hex(hello.getClusterId()));
    }
    if (hello.getToMember() != self.memberId()) {
      // A caller with an old table may know none of the current ids, and must still learn its fate.
      return judgeSender(hello, members)
          .filter(Handshake::isFinal)
          .or(() -> refuse(Refusal.Reason.WRONG_ADDRESSEE, whoThisIs(hello.getToMember())));
    }
    return judgeVersion(hello.getFromMember(), hello.getSpeaks())
        .or(() -> judgeLevel(hello.getFromMember(), hello.getCapabilities()))
        .or(() -> judgeSender(hello, members))
        .or(() -> judgeRestored(hello, members))
        .or(() -> compareTimelines(hello, members));
  }

  /**
   * Only the IDs of initial members recur in another timeline. A member that was added later may
   * still be replaying the log of an earlier one.
   */
  private Optional<Refusal> compareTimelines(Hello hello, MemberTable members) {
    String own = timeline.get();
    String theirs = hello.getTimeline();
    var initial = members.birth().stream().map(Member::id).toList();
    if (own.isEmpty()
        || !theirs.matches("[0-9a-f]{16}")
        || own.equals(theirs)
        || !initial.containsAll(List.of(self.memberId(), hello.getFromMember()))) {
      return Optional.empty();
    }
    return refuse(
        Refusal.Reason.CLUSTER_ID,
        "member %s is in timeline %s, but member %s is in timeline %s"
            .formatted(
                label(hello.getFromMember(), members),
                theirs,
                label(self.memberId(), members),
                own));
  }

  /**
   * Members that were restored from one revision have logs that match, whatever their data. With
   * different revisions, the newest would win the first election and overwrite the others. Once a
   * majority has formed the cluster, Raft itself distinguishes revisions.
   */
  private Optional<Refusal> judgeRestored(Hello hello, MemberTable members) {
    var own = restored.get();
    var theirs = hello.getRestored();
    boolean isSameRevision = theirs.getRevision() == own.getRevision();
    boolean isFormed = hasFormed.getAsBoolean();
    if (theirs.equals(own)
        || theirs.getRevision() == 0
        || own.getRevision() == 0
        || (!isSameRevision && (isFormed || !hello.getTimeline().isEmpty()))) {
      return Optional.empty();
    }
    // Final only once a majority has agreed on this member's state.
    return refuse(
        isFormed ? Refusal.Reason.REPLACED : Refusal.Reason.CLUSTER_ID,
        ("members %s and %s were restored from different states of %s: their keys,"
                + " history, users, leases, quotas or compacted revisions differ. Restore all"
                + " members from one snapshot, or from one location with the same --revision")
            .formatted(
                label(hello.getFromMember(), members),
                label(self.memberId(), members),
                isSameRevision
                    ? "revision " + own.getRevision()
                    : "revisions %d and %d".formatted(theirs.getRevision(), own.getRevision())));
  }

  static boolean isFinal(Refusal refusal) {
    return refusal.getReason() == Refusal.Reason.REMOVED
        || refusal.getReason() == Refusal.Reason.REPLACED;
  }

  private String whoThisIs(long expected) {
    return Lineage.areRelated(expected, self.memberId())
        ? "this member lost its data as %s, and its new id is %s"
            .formatted(hex(expected), hex(self.memberId()))
        : "this is member " + hex(self.memberId()) + ", not " + hex(expected);
  }

  /** It would not know what the others write. */
  private Optional<Refusal> judgeVersion(long peer, int said) {
    int spoken = spokenBy(said);
    var version = clusterVersion.get();
    return version.admits(spoken)
        ? Optional.empty()
        : refuse(
            Refusal.Reason.PROTOCOL_VERSION,
            "the cluster speaks version %s, member %s only %s: enable a downgrade first"
                .formatted(
                    ClusterVersion.text(version.minor()), hex(peer), ClusterVersion.text(spoken)));
  }

  /** The Raft log and the store may hold what the peer cannot handle. */
  private Optional<Refusal> judgeLevel(long peer, Capabilities capabilities) {
    int used = clusterVersion.get().features().usedLevel();
    return capabilities.getFeatureLevel() >= used
        ? Optional.empty()
        : refuse(
            Refusal.Reason.PROTOCOL_VERSION,
            ("the cluster uses feature level %d, but member %s supports only level %d: upgrade"
                    + " that member, or enable a downgrade first")
                .formatted(used, hex(peer), capabilities.getFeatureLevel()));
  }

  /** The newest version that a peer speaks, by its hello or welcome. */
  static int spokenBy(int said) {
    return said == 0 ? ClusterVersion.OLDEST : said;
  }

  private Optional<Refusal> judgeSender(Hello hello, MemberTable members) {
    long from = hello.getFromMember();
    boolean getsData = hello.getPurpose() == Hello.Purpose.REPAIR;
    if (members.isRemoved(from)) {
      return refuse(
          Refusal.Reason.REMOVED, hex(from) + " was removed from cluster " + hex(self.clusterId()));
    }
    if (from == self.memberId()
        || (members.find(from).isEmpty() && (getsData || !mayHaveBeenAdded(hello, members)))) {
      return Optional.of(unknownSender(from, members));
    }
    return judgeDisk(from, hello.getIncarnation());
  }

  static Refusal unknownSender(long from, MemberTable members) {
    String detail =
        Lineage.relatives(members, from).stream()
            .findFirst()
            .map(
                former ->
                    "member %s is rejoining as %s and has not been added yet"
                        .formatted(former.nameOrId(), hex(from)))
            .orElse(hex(from) + " is no other member of cluster " + hex(members.clusterId()));
    return Refusal.newBuilder().setReason(Refusal.Reason.UNKNOWN_SENDER).setDetail(detail).build();
  }

  /** It knows a change of the members that we have not applied: it may have been added by that. */
  static boolean mayHaveBeenAdded(Hello hello, MemberTable members) {
    return members.find(hello.getFromMember()).isEmpty()
        && hello.getMembersVersion() > members.version();
  }

  /**
   * It knows a change of the members that we have not applied: by that it is elsewhere. A claim
   * never takes a member from TLS to plain text.
   */
  static boolean hasMoved(Hello hello, MemberTable members) {
    return hello.getMembersVersion() > members.version()
        && hello.getPeerUrlsCount() > 0
        && members
            .find(hello.getFromMember())
            .filter(known -> !known.peerUrls().equals(hello.getPeerUrlsList()))
            .filter(
                known ->
                    !PeerUrl.anySecure(known.peerUrls())
                        || hello.getPeerUrlsList().stream()
                            .allMatch(
                                url -> PeerUrl.isHttps(url) || known.peerUrls().contains(url)))
            .isPresent();
  }

  private Optional<Refusal> judgeDisk(long peer, long incarnation) {
    return switch (disks.matchOf(peer, incarnation)) {
      case KNOWN, NEW -> Optional.empty();
      case REPLACED -> refuse(Refusal.Reason.REPLACED, whyReplaced(peer, incarnation));
      case NOT_RESTORED ->
          // Not final: a cluster that runs must not end because of a member restored beside it.
          refuse(
              Refusal.Reason.CLUSTER_ID,
              "member %s was restored from a backup, member %s was not: restore all members from it"
                  .formatted(
                      label(self.memberId(), disks.members()), label(peer, disks.members())));
    };
  }

  /** A backup that is restored in one place alone has the same ids as the cluster that goes on. */
  private String whyReplaced(long peer, long incarnation) {
    return ServerIdentity.isRestored(self.clusterId(), incarnation)
        ? ("member %s was restored from a backup, but its peer has the data of another timeline."
                + " Keep both directories. Stop and restore all members, or move the unwanted data"
                + " aside and start that member again")
            .formatted(label(peer, disks.members()))
        : "member %s has lost its data: its data directory is not the one that the cluster knows"
            .formatted(label(peer, disks.members()));
  }

  /** Whether a caller's disk must be remembered before it is welcome. */
  boolean isFirst(Hello hello) {
    return disks.matchOf(hello.getFromMember(), hello.getIncarnation())
        == PeerIncarnations.Match.NEW;
  }

  /** Why we do not believe a welcome; empty if we do. The answerer has judged us by then. */
  Optional<Refusal> judge(Welcome welcome, long peer) {
    if (welcome.getProtocolVersion() != PROTOCOL_VERSION) {
      return refuse(
          Refusal.Reason.PROTOCOL_VERSION,
          "protocol version of the peer is " + welcome.getProtocolVersion());
    }
    if (welcome.getClusterId() != self.clusterId()) {
      return refuse(
          Refusal.Reason.CLUSTER_ID, "cluster id of the peer is " + hex(welcome.getClusterId()));
    }
    if (welcome.getMember() != peer) {
      return refuse(Refusal.Reason.WRONG_ADDRESSEE, "the peer is " + hex(welcome.getMember()));
    }
    return judgeVersion(peer, welcome.getSpeaks())
        .or(() -> judgeLevel(peer, welcome.getCapabilities()))
        .or(() -> judgeDisk(peer, welcome.getIncarnation()));
  }

  /** A reason as it stands in logs. */
  static String nameOf(Refusal.Reason reason) {
    return reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** A member for messages: its name and id, or only the id while no name is known. */
  static String label(long id, MemberTable members) {
    return members
        .find(id)
        .filter(Member::isStarted)
        .map(member -> member.name() + " (" + hex(id) + ")")
        .orElse(hex(id));
  }

  /** A member for log fields: its name, or its peer URL while no name is known. */
  static String nameOf(long id, MemberTable members, List<String> urls) {
    return members
        .find(id)
        .or(() -> Lineage.relatives(members, id).stream().findFirst())
        .flatMap(
            member ->
                member.isStarted()
                    ? Optional.of(member.name())
                    : member.peerUrls().stream().findFirst())
        .or(() -> urls.stream().filter(url -> PeerUrl.parse(url).isPresent()).findFirst())
        .orElse("unknown");
  }

  static String hex(long id) {
    return Long.toHexString(id);
  }

  private static Optional<Refusal> refuse(Refusal.Reason reason, String detail) {
    return Optional.of(Refusal.newBuilder().setReason(reason).setDetail(detail).build());
  }
}
