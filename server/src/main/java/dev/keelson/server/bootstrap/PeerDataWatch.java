package dev.keelson.server.bootstrap;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.replication.replica.MemberFailure;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * In a cluster that started empty, asks the initial members that have never joined whether they
 * hold data: a restored backup, etcd's data, or another cluster's ("keelson-bootstrap"). If one
 * does, this member stops; if clients have written to it already, it only reports itself unhealthy.
 *
 * <p>Only a response from the peer URL on record counts, never what a caller claims.
 */
public final class PeerDataWatch implements Round, AutoCloseable {
  public static final String WORKER = "keelson-bootstrap";

  private static final Logger log = LoggerFactory.getLogger(PeerDataWatch.class);
  private static final long PAUSE_NANOS = 250_000_000;

  /** What a peer with restored or etcd data reports for the initial members that it has not met. */
  private static final long DATA_ELSEWHERE = 1;

  private final ServerIdentity self;
  private final Parts parts;
  private final Worker worker;
  private int turn;
  private volatile Optional<String> urlWithData = Optional.empty();

  /**
   * The member's side of the watch.
   *
   * @param members with the incarnations of all peers that this member has met
   * @param ask returns the members that the process at a URL knows; may block for a second
   * @param isEmpty whether no client has written, including in log entries not applied yet
   * @param stop stops the member with a reason
   */
  public record Parts(
      Supplier<MemberTable> members,
      Function<String, Optional<MemberTable>> ask,
      BooleanSupplier isEmpty,
      Consumer<String> stop,
      MemberFailure failure) {}

  public PeerDataWatch(ServerIdentity self, Parts parts, Worker worker) {
    this.self = self;
    this.parts = parts;
    this.worker = worker;
  }

  /** Whether the member is one of several that bootstrapped a cluster without data. */
  public static boolean appliesTo(ServerIdentity self, MemberTable members) {
    var initial = members.atBirth();
    // Only a takeover of etcd bootstraps with learners.
    return !ServerIdentity.isRestored(self.clusterId(), self.incarnation())
        && initial.find(self.memberId()).isPresent()
        && initial.learners().isEmpty()
        && initial.members().size() > 1;
  }

  public void start() {
    worker.start(this);
  }

  /** Why this member is unhealthy; empty if no peer holds other data. Thread-safe. */
  public Optional<NotReadyReason> waitsFor() {
    return urlWithData.map(NotReadyReason.Code.STARTED_EMPTY::with);
  }

  @Override
  public long run() {
    var members = parts.members.get();
    var urls = urlsOfAbsentPeers(members);
    if (urls.isEmpty()) {
      urlWithData = Optional.empty();
      return WHEN_WOKEN;
    }
    // One request in each round, so that unreachable peers do not delay a shutdown.
    String url =
        urlWithData.filter(urls::contains).orElse(urls.get(Math.floorMod(turn++, urls.size())));
    if (parts.ask.apply(url).filter(theirs -> hasOtherData(theirs, members)).isEmpty()) {
      urlWithData = Optional.empty();
      return PAUSE_NANOS;
    }
    if (parts.isEmpty.getAsBoolean()) {
      urlWithData = Optional.of(url);
      parts.stop.accept(
          "this member started empty, but the member at %s holds data (%s). %s"
              .formatted(url, "a restored backup, etcd's, or an earlier cluster's", advice(url)));
      return WHEN_WOKEN;
    }
    if (urlWithData.isEmpty()) {
      log.error(
          "this cluster started empty and has accepted writes, but the member at {} holds other"
              + " data. Save these writes with 'keelson snapshot save'. {}",
          url,
          advice(url));
    }
    urlWithData = Optional.of(url);
    return PAUSE_NANOS;
  }

  private static String advice(String url) {
    return "To keep that data, move this member's data directory aside. If a majority of that"
        + " cluster is running, check --initial-cluster and start this member with"
        + " --initial-cluster-state=existing; otherwise restore the same backup or mount the"
        + " original volume. To start a new cluster instead, stop the member at "
        + url
        + " and move its data directory aside";
  }

  /** A peer that has joined this cluster once is checked by its incarnation instead. */
  private List<String> urlsOfAbsentPeers(MemberTable members) {
    return members.birth().stream()
        .filter(initial -> initial.id() != self.memberId())
        .flatMap(initial -> members.find(initial.id()).stream())
        .filter(
            peer ->
                !peer.hasRun() || ServerIdentity.isRestored(self.clusterId(), peer.incarnation()))
        .flatMap(peer -> peer.peerUrls().stream())
        .toList();
  }

  /** Whether the peer expects data at this member's address that this member does not have. */
  private boolean hasOtherData(MemberTable theirs, MemberTable ours) {
    var ownUrls = ours.find(self.memberId()).map(Member::peerUrls).orElse(List.of());
    // Within one cluster the handshake detects a lost disk, and the member can rejoin.
    boolean isOtherCluster = theirs.clusterId() != self.clusterId();
    return theirs.members().stream()
        .filter(member -> member.peerUrls().stream().anyMatch(ownUrls::contains))
        .anyMatch(
            member ->
                member.incarnation() == DATA_ELSEWHERE || (isOtherCluster && member.hasRun()));
  }

  @Override
  public void failed(Throwable cause) {
    parts.failure.memberFailed(WORKER, cause);
  }

  @Override
  public void close() {
    worker.close();
  }
}
