package dev.keelson.server.replication.replica;

import dev.keelson.api.command.StateClaim;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Worker;
import dev.keelson.raft.Entry;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.server.state.apply.ApplyLoop;
import dev.keelson.server.state.apply.ApplyMeasures;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.ComparisonMeasures;
import dev.keelson.server.state.apply.FlushLoop;
import dev.keelson.server.state.apply.LeaseChange;
import dev.keelson.server.state.apply.LeaseListener;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.Quota;
import dev.keelson.server.state.apply.StateComparison;
import dev.keelson.server.state.apply.WalLead;
import dev.keelson.storage.mvcc.StateHash;
import java.util.List;
import java.util.Optional;

/** The state machine as the replica thread uses it; the applying is done by "keelson-apply". */
public final class ApplyStage implements StateMachine, AutoCloseable {
  private final ApplyLoop loop;
  private final LiveStore store;
  private final ReplicaInbox inbox;
  private final FlushLoop flushLoop;
  private final LeaseListener leases;
  private final StateComparison comparison;
  private final SnapshotInstallation installation;
  private final MemberFailure failure;
  private volatile boolean walIsComplete;

  /** What becomes of a snapshot that has arrived. */
  public interface SnapshotInstallation {
    /** Puts it in the place of the store. Called on the apply thread. */
    void install(SnapshotDescriptor snapshot);

    /** Lets it go. Called on the replica thread, which does not wait. */
    void decline();
  }

  /**
   * Starts the worker.
   *
   * @param slowNanos a batch that takes longer to apply is logged and counted
   */
  public ApplyStage(
      LiveStore store,
      ReplicaInbox inbox,
      FlushLoop flushLoop,
      Quota quota,
      LeaseListener leases,
      StateComparison comparison,
      SnapshotInstallation installation,
      MemberFailure failure,
      Clock clock,
      Worker worker,
      long slowNanos) {
    this.store = store;
    this.inbox = inbox;
    this.flushLoop = flushLoop;
    this.leases = leases;
    this.comparison = comparison;
    this.installation = installation;
    this.failure = failure;
    this.loop = new ApplyLoop(store, quota, new Results(), clock, worker, slowNanos);
    loop.start();
  }

  @Override
  public void apply(List<Entry> committed) {
    loop.submit(committed);
  }

  @Override
  public void install(SnapshotDescriptor snapshot) {
    loop.execute(
        () -> {
          installation.install(snapshot);
          comparison.replaced();
          leases.replaced(store.current());
          inbox.snapshotInstalled(snapshot);
        });
  }

  @Override
  public long steps() {
    return store.current().steps();
  }

  @Override
  public long runningIndex() {
    return loop.runningIndex();
  }

  @Override
  public boolean isWatched() {
    return store.isWatched();
  }

  @Override
  public void decline() {
    installation.decline();
  }

  /** The WAL has synced every entry, and gets no more. */
  public void walCompleted() {
    walIsComplete = true;
    loop.execute(() -> WalLead.clear(store.current()));
  }

  public ApplyMeasures measures() {
    return loop.measures();
  }

  /** How this member's state compares with that of its peers. */
  public ComparisonMeasures comparison() {
    return comparison.measures();
  }

  /** Hand-overs of committed entries that wait to be applied. */
  public int queued() {
    return loop.queued();
  }

  @Override
  public void close() {
    loop.close();
  }

  private final class Results implements ApplyLoop.Listener {
    @Override
    public boolean isAwaited(long requestId) {
      return inbox.pending.isAwaited(requestId);
    }

    @Override
    public void committing(LogPosition position) {
      if (!walIsComplete) {
        var status = inbox.status();
        WalLead.record(store.current(), status.id(), position.index(), status.durableIndex());
      }
    }

    @Override
    public void leasesChanged(List<LeaseChange> changes) {
      leases.changed(changes);
    }

    @Override
    public void completed(long requestId, ApplyResult result) {
      inbox.pending.complete(requestId, result);
    }

    @Override
    public void termBegan(long term) {
      inbox.pending.failOlderThan(term);
      leases.termBegan(term);
    }

    @Override
    public void applied(LogPosition position, int entries, long bytes) {
      flushLoop.applied(entries, bytes);
      inbox.applied(position.index());
    }

    @Override
    public void stateTaken(long index, Optional<StateHash> hash) {
      comparison.taken(index, hash);
    }

    @Override
    public void claimed(StateClaim claim) {
      comparison.claimed(claim);
    }

    @Override
    public void failed(Throwable cause) {
      failure.memberFailed("keelson-apply", cause);
    }
  }
}
