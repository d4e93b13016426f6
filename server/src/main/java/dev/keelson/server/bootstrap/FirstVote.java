package dev.keelson.server.bootstrap;

import dev.keelson.raft.Message;
import dev.keelson.raft.Message.VoteRequest;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.replica.ReplicaInbox;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Withholds the vote of an empty member in a cluster that has run, until no absent voter can depend
 * on an earlier disk of this member (MB-id, ADR 13). Thread-safe.
 */
final class FirstVote {
  private static final Logger log = LoggerFactory.getLogger(FirstVote.class);

  private final ServerConfig config;
  private final MemberLookup lookup;
  private final MemberStorage storage;
  private final Executor queries;
  private final ReplicaInbox replica;
  private final AtomicBoolean asking = new AtomicBoolean();
  private volatile boolean mayVote;

  /** Confined to the thread of the queries. */
  private String reported = "";

  /** Must be created before the WAL is handed to its thread. */
  FirstVote(
      ServerConfig config,
      MemberLookup lookup,
      MemberStorage storage,
      Executor queries,
      ReplicaInbox replica) {
    this.config = config;
    this.lookup = lookup;
    this.storage = storage;
    this.queries = queries;
    this.replica = replica;
    long vote = storage.wal().hardState().votedFor();
    this.mayVote =
        storage.wal().lastIndex() > 0 || (vote != 0 && vote != storage.identity().memberId());
  }

  /** Whether Raft may process the message now. Otherwise it may get it later. Never blocks. */
  boolean admits(Message message) {
    // A leader was elected without this member, and has accepted its disk.
    if (!(message instanceof VoteRequest request) || mayVote || replica.hasHadLeader()) {
      return true;
    }
    if (request.last().index() == 0) {
      // The first leader may lose its office before it has sent an entry, and need the vote again.
      if (!request.preVote()) {
        mayVote = true;
      }
      return true;
    }
    if (asking.compareAndSet(false, true)) {
      queries.execute(
          () -> {
            askPeers(request);
            asking.set(false);
          });
    }
    return false;
  }

  private void askPeers(VoteRequest request) {
    var self = storage.identity();
    var own = storage.store().members().table();
    List<String> urls =
        Stream.concat(new PeerUrlFlags(config).others().stream(), own.peerUrls().stream()).toList();
    var peers = PeerHealth.query(lookup, self.clusterId(), urls);
    var obstacle = peers.obstacleToFirstVote(self, request.from());
    if (obstacle.isEmpty()) {
      mayVote = true;
      replica.onMessage(request);
    } else if (!obstacle.get().equals(reported) && !replica.hasHadLeader()) {
      reported = obstacle.get();
      log.warn(
          "waiting to vote: this member has no data, and its cluster has run before. If it has lost"
              + " a disk, its vote could erase acknowledged writes, and {}. Start the other"
              + " members, or restore connectivity to them. If they are permanently lost, run"
              + " keelson recover on the member with the newest data",
          reported);
    }
  }
}
