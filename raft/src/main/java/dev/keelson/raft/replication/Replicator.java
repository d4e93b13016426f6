package dev.keelson.raft.replication;

import dev.keelson.raft.Effect;
import dev.keelson.raft.Entry;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.UnreadableEntries;
import dev.keelson.raft.log.RaftLog;
import dev.keelson.raft.step.EffectCollector;
import java.util.List;

/** Replicates the leader's log to the followers, in one term (Raft 5.3). */
public final class Replicator {
  private final RaftConfig config;
  private final long term;
  private final RaftLog log;
  private final EffectCollector effects;
  private final ProgressTable table;

  public Replicator(
      RaftConfig config, long term, RaftLog log, EffectCollector effects, ProgressTable table) {
    this.config = config;
    this.term = term;
    this.log = log;
    this.effects = effects;
    this.table = table;
  }

  /** Sends every follower the entries it lacks, as far as its progress allows. */
  public void sendEntries() {
    for (var peer : table.peers()) {
      sendEntries(peer);
    }
  }

  /** Sends every follower the commit index, with entries if it lacks some. */
  public void sendCommit() {
    for (var peer : table.peers()) {
      replicateTo(peer);
    }
  }

  /** Sends the follower the entries it lacks, or at least the commit index. */
  public void replicateTo(Progress peer) {
    if (!sendEntries(peer) && peer.lacksCommit(log.commit())) {
      send(peer, true);
    }
  }

  private boolean sendEntries(Progress peer) {
    boolean sent = false;
    while (send(peer, false)) {
      sent = true;
    }
    return sent;
  }

  private boolean send(Progress peer, boolean evenWithoutEntries) {
    if (peer.isPaused()) {
      return false;
    }
    if (peer.nextIndex() < log.firstIndex()) {
      shipSnapshot(peer);
      return false;
    }
    if (peer.nextIndex() <= log.lastIndex()) {
      try {
        send(peer, log.read(peer.nextIndex(), log.lastIndex() + 1, config.maxAppendBytes()));
        return true;
      } catch (UnreadableEntries e) {
        // The read is repeated after a heartbeat. Once the entries are dropped, a snapshot follows.
        peer.pause();
        return false;
      }
    }
    if (evenWithoutEntries) {
      send(peer, List.of());
    }
    return false;
  }

  private void send(Progress peer, List<Entry> entries) {
    var previous = log.positionAt(peer.nextIndex() - 1);
    effects.send(
        new Message.AppendRequest(config.id(), peer.id(), term, previous, entries, log.commit()));
    peer.sent(entries, log.commit());
  }

  /** The follower needs entries that the log does not have any more. */
  private void shipSnapshot(Progress peer) {
    // A snapshot is expensive: none for a peer that may be dead. Its next answer brings us here
    // again.
    if (peer.isRecentlyActive()) {
      long atLeastIndex = log.firstIndex() - 1;
      peer.becomeSnapshot(atLeastIndex);
      effects.add(new Effect.ShipSnapshot(peer.id(), atLeastIndex));
    }
  }

  /** Whether the follower's match index moved. */
  public boolean accepted(Progress peer, long matchIndex) {
    Invariant.check(
        matchIndex <= log.lastIndex(),
        "member %d acknowledged entry %d of term %d, but the log ends at %d",
        peer.id(),
        matchIndex,
        term,
        log.lastIndex());
    peer.answered();
    return peer.accepted(matchIndex, log.firstIndex());
  }

  /** Handles a rejected append: continues after the last position that both logs may share. */
  public void rejected(Progress peer, long rejectedIndex, LogPosition hint) {
    peer.answered();
    // The hint skips terms that the follower cannot share; this skips those that the leader cannot.
    var shared = log.sharedAtMost(hint);
    if (peer.rejected(rejectedIndex, shared.index())) {
      sendEvenIfEmpty(peer);
    }
  }

  public void heartbeatAnswered(Progress peer) {
    peer.answered();
    if (peer.state() == ProgressState.SNAPSHOT) {
      return;
    }
    if (peer.takeStalled(config.heartbeatTicks())) {
      probeStalled(peer);
    } else {
      replicateTo(peer);
    }
  }

  /**
   * An append or its answer may be lost. An empty one finds out how far the follower really is. On
   * a narrow link the append may still be in transit, and copies of it would fill the link.
   */
  private void probeStalled(Progress peer) {
    if (peer.nextIndex() < log.firstIndex()) {
      shipSnapshot(peer);
    } else {
      send(peer, List.of());
    }
  }

  private void sendEvenIfEmpty(Progress peer) {
    if (!sendEntries(peer)) {
      send(peer, true);
    }
  }

  public void tick(Progress peer) {
    peer.tick();
  }

  public void connectionLost(Progress peer) {
    peer.connectionLost();
  }

  /** Handles the end of a transfer. A failed one is tried again after an election timeout. */
  public void snapshotShipped(Progress peer, long snapshotIndex, boolean delivered) {
    if (peer.state() != ProgressState.SNAPSHOT) {
      return;
    }
    if (delivered) {
      peer.snapshotDelivered(snapshotIndex);
    } else {
      peer.snapshotFailed(config.electionTicks());
    }
  }
}
