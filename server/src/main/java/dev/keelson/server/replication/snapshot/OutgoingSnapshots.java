package dev.keelson.server.replication.snapshot;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.replica.SnapshotShipper;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.RepairRequest;
import dev.keelson.server.replication.transport.TransferListener;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.snapshot.Checkpoint;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a checkpoint for each member that is too far behind and ships it. Checkpoints are taken one
 * after the other ("keelson-checkpoint"), while the store goes on.
 */
public final class OutgoingSnapshots implements SnapshotShipper, AutoCloseable {
  public static final String WORKER = "keelson-checkpoint";

  private static final Logger log = LoggerFactory.getLogger(OutgoingSnapshots.class);

  private final LiveStore store;
  private final Disk disk;
  private final StateDirectory state;
  private final EngineFactory engines;
  private final Function<MvccStore, Configuration> configuration;
  private final MemberTransport transport;
  private final ReplicaInbox inbox;
  private final MemberFailure failure;
  private final Worker worker;

  /** At most one for a peer: the core orders the next one when the last has ended. */
  private final ConcurrentLinkedQueue<Wanted> wanted = new ConcurrentLinkedQueue<>();

  /** At most one for a peer, whose newer connection replaces the older one. */
  private final ConcurrentSkipListMap<Long, RepairRequest> requests = new ConcurrentSkipListMap<>();

  /** Peers that a snapshot travels to, perhaps since an earlier term. */
  private final Set<Long> travelling = ConcurrentHashMap.newKeySet();

  /** The term is that of the order: only its leader may have sent what it ships. */
  private record Wanted(long peer, long atLeastIndex, long term) {}

  /**
   * Starts the worker.
   *
   * @param state where checkpoints are made
   * @param configuration reads the members from a checkpoint
   */
  public OutgoingSnapshots(
      LiveStore store,
      Disk disk,
      StateDirectory state,
      EngineFactory engines,
      Function<MvccStore, Configuration> configuration,
      MemberTransport transport,
      ReplicaInbox inbox,
      MemberFailure failure,
      Worker worker) {
    this.store = store;
    this.disk = disk;
    this.state = state;
    this.engines = engines;
    this.configuration = configuration;
    this.transport = transport;
    this.inbox = inbox;
    this.failure = failure;
    this.worker = worker;
    worker.start(new Rounds());
  }

  @Override
  public void ship(long peer, long atLeastIndex, long term) {
    wanted.add(new Wanted(peer, atLeastIndex, term));
    worker.wake();
  }

  /** A peer needs a snapshot for its repair, which any member may send. Thread-safe. */
  public void request(long peer, RepairRequest request) {
    requests.put(peer, request);
    worker.wake();
  }

  private final class Rounds implements Round {
    @Override
    public long run() {
      var next = wanted.poll();
      // How the one on its way ends is the answer to this order too: a second one to the same peer
      // would be refused, after all the work for its checkpoint.
      if (next != null && stillLeads(next.term) && !travelling.contains(next.peer)) {
        takeAndShip(next);
      }
      var request = requests.pollFirstEntry();
      if (request != null) {
        respond(request.getKey(), request.getValue());
      }
      return hasWork() ? 0 : WHEN_WOKEN;
    }

    @Override
    public boolean hasWork() {
      return !wanted.isEmpty() || !requests.isEmpty();
    }

    @Override
    public void failed(Throwable cause) {
      failure.memberFailed(WORKER, cause);
    }
  }

  /** A leader of a later term orders its own snapshots. */
  private boolean stillLeads(long term) {
    var status = inbox.status();
    return status.isLeader() && status.term() == term;
  }

  private void takeAndShip(Wanted order) {
    long peer = order.peer;
    var checkpoint = take(peer).orElse(null);
    if (checkpoint == null) {
      inbox.snapshotShipped(peer, order.atLeastIndex, false); // ordered again after a pause
    } else if (!stillLeads(order.term)) {
      checkpoint.close(); // it took its time
    } else if (indexOf(checkpoint) < order.atLeastIndex) {
      checkpoint.close();
      inbox.snapshotShipped(peer, indexOf(checkpoint), false);
    } else {
      long index = indexOf(checkpoint);
      travelling.add(peer);
      var listener =
          new Shipped(
              peer,
              checkpoint,
              delivered -> {
                travelling.remove(peer); // first: the core may order the next one at once
                inbox.snapshotShipped(peer, index, delivered);
              });
      transport.shipSnapshot(peer, order.term, checkpoint, listener);
    }
  }

  private void respond(long peer, RepairRequest request) {
    take(peer)
        .ifPresentOrElse(
            checkpoint -> request.send(checkpoint, new Shipped(peer, checkpoint, unused -> {})),
            () -> request.refuse("the peer failed to create a snapshot"));
  }

  private static long indexOf(Checkpoint checkpoint) {
    return checkpoint.manifest().descriptor().position().index();
  }

  private Optional<Checkpoint> take(long peer) {
    try (var held = store.hold()) {
      return held.store().isUnfinished()
          ? Optional.empty()
          : Optional.of(
              Checkpoint.take(held.store(), disk, state.newCheckpoint(), engines, configuration));
    } catch (IOException | EngineException e) {
      log.error("failed to create a snapshot for peer={}", Long.toHexString(peer), e);
      if (StorageError.of(e).isBadFile()) {
        failure.memberFailed(WORKER, e);
      } else {
        flushOrReport();
      }
      return Optional.empty();
    }
  }

  /** If the store itself has failed, a leader that waits for this peer must not try for ever. */
  private void flushOrReport() {
    try {
      store.flush();
    } catch (EngineException e) {
      failure.memberFailed(WORKER, e);
    }
  }

  private static final class Shipped implements TransferListener {
    private final long peer;
    private final Consumer<Boolean> ended;

    Shipped(long peer, Checkpoint checkpoint, Consumer<Boolean> ended) {
      this.peer = peer;
      this.ended = ended;
      log.info(
          "sending snapshot peer={} index={} bytes={}",
          Long.toHexString(peer),
          indexOf(checkpoint),
          checkpoint.manifest().totalBytes());
    }

    @Override
    public void delivered() {
      ended.accept(true);
    }

    @Override
    public void failed(String reason) {
      log.warn("failed to send snapshot peer={} reason=\"{}\"", Long.toHexString(peer), reason);
      ended.accept(false);
    }
  }

  /** Waits for the checkpoint that is being taken. */
  @Override
  public void close() {
    worker.close();
  }
}
