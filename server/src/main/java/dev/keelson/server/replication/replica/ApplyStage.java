package dev.keelson.server.replication.replica;

import dev.keelson.api.command.StateClaim;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Worker;
import dev.keelson.raft.Entry;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.server.health.StorageError;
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
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StateHash;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The state machine as the replica thread uses it; the applying is done by "keelson-apply". */
public final class ApplyStage implements StateMachine, AutoCloseable {
  /** Reported as the worker if a read has failed, after which the loop waits for a repair. */
  public static final String FAILED_READ = "apply-read";

  private final ApplyLoop loop;
  private final LiveStore store;
  private final ReplicaInbox inbox;
  private final FlushLoop flushLoop;
  private final LeaseListener leases;
  private final StateComparison comparison;
  private final SnapshotInstallation installation;
  private final MemberFailure failure;
  private final long lastIndexAtStart;
  private volatile boolean walIsComplete;
  private volatile long lastFailedCommand;
  private volatile boolean hadReadError;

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
    this.lastIndexAtStart = inbox.status().lastIndex();
    this.lastFailedCommand = ApplyLoop.lastFailedCommand(store.current());
    inbox.repairs.discardThrough(lastFailedCommand);
    this.loop = new ApplyLoop(store, quota, new Results(), clock, worker, slowNanos);
    loop.start();
  }

  @Override
  public void apply(List<Entry> committed) {
    loop.submit(committed);
  }

  @Override
  public void install(SnapshotDescriptor snapshot) {
    loop.switchStore(
        () -> {
          loop.clearBacklog();
          installation.install(snapshot);
          comparison.replaced();
          leases.replaced(store.current());
          inbox.snapshotInstalled(snapshot);
        });
  }

  @Override
  public void replace(StoreReplacement replacement, List<Entry> entries) {
    loop.switchStore(
        () -> {
          long applied = store.current().applied().index();
          // A stopped loop applies the later ones itself, and responds to their clients.
          var missing = entries.stream().filter(entry -> entry.index() <= applied).toList();
          if (replacement.install(missing, next -> recordLead(next, next.applied()))) {
            switched(applied);
          }
        });
  }

  /** Tries again whatever a read error has stopped. Thread-safe. */
  public void resume() {
    loop.switchStore(
        () -> {
          if (loop.isStopped() || store.hasFailedCompaction()) {
            var unused = reopen();
          }
        });
  }

  /** The same, unless the loop has stopped at a corrupt block. Thread-safe. */
  public void resumeAfterReadError() {
    if (hadReadError && loop.isStopped()) {
      hadReadError = false;
      resume();
    }
  }

  /** The index of the last command that has failed on the only member of a cluster, or 0. */
  public long lastFailedCommand() {
    return lastFailedCommand;
  }

  private boolean reopen() {
    long applied = store.current().applied().index();
    boolean isOpen = loop.reopenStore();
    if (isOpen) {
      switched(applied);
    }
    return isOpen;
  }

  private void switched(long appliedBefore) {
    if (store.current().applied().index() == appliedBefore) {
      leases.reopened(store.current());
    } else {
      comparison.replaced();
      leases.replaced(store.current());
    }
  }

  private void recordLead(MvccStore target, LogPosition applied) {
    var status = inbox.status();
    WalLead.record(target, status.id(), applied.index(), status.durableIndex());
  }

  @Override
  public boolean isStopped() {
    return loop.isStopped();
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
    loop.execute(
        () -> {
          if (!loop.isStopped()) {
            WalLead.clear(store.current());
          }
        });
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
        recordLead(store.current(), position);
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
    public void resultLost(long requestId) {
      inbox.pending.fail(requestId, EtcdError.TIMEOUT);
    }

    @Override
    public boolean survives(EngineException cause) {
      if (!StorageError.of(cause).isBadFile()) {
        return false;
      }
      hadReadError = StorageError.of(cause) == StorageError.UNREADABLE;
      failure.memberFailed(FAILED_READ, cause);
      return true;
    }

    /** No other member has the entry, and no earlier run can have reported its success. */
    @Override
    public boolean prepareToFail(Entry command) {
      var status = inbox.status();
      var alone = Set.of(status.id());
      boolean mayFail =
          command.index() > lastIndexAtStart
              && status.configuration().members().equals(alone)
              && store.members().configuration().members().equals(alone);
      return mayFail && reopen();
    }

    @Override
    public void commandFailed(long index) {
      lastFailedCommand = index;
      inbox.repairs.discardThrough(index); // a member that is added later would apply it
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
