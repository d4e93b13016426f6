package dev.keelson.server.state.apply;

import dev.keelson.api.timeline.RestoredState;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.server.state.timeline.StoreTimeline;
import dev.keelson.storage.mvcc.AppliedChange;
import dev.keelson.storage.mvcc.ForwardingView;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * The store in use. A snapshot replaces it while readers may still hold views of the old one, which
 * is closed when the last of them is. The apply thread replaces it, any thread reads.
 */
public final class LiveStore implements AutoCloseable {
  private final MemberRegister members;
  private final AlarmRegister alarms;
  private final StandbyRegister standby;
  private final AuthRegister auth;
  private final VersionRegister version;
  private final QuotaRegister quotas;
  private volatile RestoredState restored;
  private volatile String timelineId;
  private final Workers workers;
  private final Consumer<Throwable> failed;
  private final boolean journaled;
  private volatile Generation generation;
  private volatile ChangeListener listener = new NoListener();
  private volatile LongPredicate removable;

  /**
   * Takes ownership of the store.
   *
   * @param failed is called with the cause if a worker of the store fails
   */
  public LiveStore(
      MvccStore store, MemberRegister members, Workers workers, Consumer<Throwable> failed) {
    this(store, members, workers, failed, true);
  }

  /**
   * The same for a member that may write backups.
   *
   * @param withoutBackups if false, the store keeps its journal, and removes no compacted versions
   *     until {@link #removeIf} is called
   */
  public LiveStore(
      MvccStore store,
      MemberRegister members,
      Workers workers,
      Consumer<Throwable> failed,
      boolean withoutBackups) {
    this.removable = unused -> withoutBackups;
    this.journaled = !withoutBackups;
    this.workers = workers;
    this.failed = failed;
    this.generation = generation(store);
    this.members = members;
    this.alarms = AlarmRegister.load(store);
    this.standby = StandbyRegister.load(store);
    this.auth = AuthRegister.load(store);
    this.version = VersionRegister.load(store);
    this.quotas = QuotaRegister.load(store);
    this.restored = StoreTimeline.restoredOf(store);
    this.timelineId = StoreTimeline.timelineIdOf(store);
  }

  /** For the apply thread, and for reads of single numbers; a range needs {@link #openView}. */
  public MvccStore current() {
    return generation.store;
  }

  public MemberRegister members() {
    return members;
  }

  public AlarmRegister alarms() {
    return alarms;
  }

  public StandbyRegister standby() {
    return standby;
  }

  /** Whether a migration to this cluster is complete, and no migration away from it has begun. */
  public boolean hasReplacedSource() {
    return standby.isPromoted() && !alarms.raised().contains(AlarmRegister.MIGRATED);
  }

  public AuthRegister auth() {
    return auth;
  }

  public VersionRegister version() {
    return version;
  }

  public QuotaRegister quotas() {
    return quotas;
  }

  /** Creates the applier of the next batch. Apply thread only. */
  Applier applier(PendingAnswers answers) {
    return new Applier(current(), members, alarms, standby, auth, version, quotas, answers);
  }

  /** Sets the listener for all later changes. */
  public void listen(ChangeListener changeListener) {
    listener = changeListener;
  }

  /** Whether the listener has watchers. */
  public boolean isWatched() {
    return listener.hasWatchers();
  }

  /** Sets who else must agree before the versions below a compacted revision are removed. */
  public void removeIf(LongPredicate agrees) {
    removable = agrees;
  }

  /** Passes the changes of a committed batch to the listener. Apply thread only. */
  void announce(List<AppliedChange> changes) {
    listener.committed(changes);
  }

  /** The same for a batch that has spilled, whose changes are only in the store. */
  void announceSpilled() {
    listener.replaced(current().revision());
  }

  /** A view of the newest state; closed by the caller. */
  public ReadView openView() {
    var held = acquire();
    return new HeldView(held.store.openView(), held);
  }

  /** What the cluster was restored from; empty if it was not. Never blocks. */
  public RestoredState restored() {
    return restored;
  }

  /** Empty until the timeline has an ID. Never blocks. */
  public String timelineId() {
    return timelineId;
  }

  void timelineIs(String id) {
    if (!id.equals(timelineId)) { // saves a volatile write for each command
      timelineId = id;
    }
  }

  /** The current store, kept open until the holder is closed. */
  public Hold hold() {
    return new Hold(acquire());
  }

  /**
   * Makes all applied entries durable, without blocking readers or the writer.
   *
   * @throws EngineException if the store has failed, now or before
   */
  public void flush() {
    try (var held = hold()) {
      held.store().flush();
    }
  }

  /**
   * Replaces the old store by a newly installed one. Apply thread only.
   *
   * @param oldClosed runs once the old store is closed, on the thread of its last reader
   */
  public void replace(MvccStore installed, Runnable oldClosed) {
    switchTo(installed, load(installed), oldClosed);
  }

  /** Does all reads of a replacement. Returns the action that publishes its members. */
  private Runnable load(MvccStore installed) {
    alarms.reload(installed);
    standby.reload(installed);
    auth.reload(installed, !installed.applied().equals(generation.store.applied()));
    version.reload(installed);
    quotas.reload(installed);
    restored = StoreTimeline.restoredOf(installed);
    timelineId = StoreTimeline.timelineIdOf(installed);
    return members.prepareReload(installed);
  }

  private void switchTo(MvccStore installed, Runnable publishMembers, Runnable oldClosed) {
    var old = generation;
    generation = generation(installed);
    // Last: a new member that finds itself in the table may read the store at once.
    publishMembers.run();
    auth.publish();
    old.store.compactor().succeededBy(installed.compactor());
    old.store.disableCache();
    old.whenClosed = oldClosed;
    old.release();
    members.announce();
    listener.replaced(installed.revision());
  }

  /**
   * Drops the open batch, and restarts the compaction. Apply thread only.
   *
   * @throws EngineException if a read fails. The old store stays readable, but nothing may be
   *     applied until it is reopened or replaced.
   */
  public void reopen() {
    generation.compaction.close();
    var publishMembers = new AtomicReference<Runnable>(() -> {});
    var next = current().reopen(opened -> publishMembers.set(load(opened)));
    switchTo(next, publishMembers.get(), () -> {});
  }

  public boolean hasFailedCompaction() {
    return generation.compaction.hasFailed();
  }

  private Generation generation(MvccStore store) {
    if (journaled) {
      store.journal().enable();
    }
    var compaction =
        new CompactionRounds(
            store.compactor(),
            revision -> removable.test(revision),
            failed,
            workers.worker("keelson-compact"));
    return new Generation(store, compaction);
  }

  private Generation acquire() {
    while (true) {
      var held = generation;
      if (held.acquire()) {
        return held;
      }
      if (held == generation) {
        throw new IllegalStateException("the store is closed");
      }
    }
  }

  @Override
  public void close() {
    generation.release();
  }

  /**
   * A store and the number of its holders; while it is the current store, this class is one of
   * them.
   */
  private static final class Generation {
    final MvccStore store;
    private final CompactionRounds compaction;
    private final AtomicInteger holders = new AtomicInteger(1);
    private volatile Runnable whenClosed = () -> {};

    Generation(MvccStore store, CompactionRounds compaction) {
      this.store = store;
      this.compaction = compaction;
    }

    /** False if the store is closed already. */
    boolean acquire() {
      int count = holders.get();
      while (count > 0) {
        if (holders.compareAndSet(count, count + 1)) {
          return true;
        }
        count = holders.get();
      }
      return false;
    }

    void release() {
      if (holders.decrementAndGet() == 0) {
        compaction.close();
        store.close();
        whenClosed.run();
      }
    }
  }

  /** Keeps a store from being closed. */
  public static final class Hold implements AutoCloseable {
    private final Generation held;

    private Hold(Generation held) {
      this.held = held;
    }

    public MvccStore store() {
      return held.store;
    }

    @Override
    public void close() {
      held.release();
    }
  }

  private final class HeldView extends ForwardingView {
    private final Generation held;

    HeldView(ReadView view, Generation held) {
      super(view);
      this.held = held;
    }

    @Override
    public boolean isReplaced() {
      return held != generation;
    }

    @Override
    public void close() {
      super.close();
      held.release();
    }
  }

  /** Before a listener is set. */
  private record NoListener() implements ChangeListener {
    @Override
    public void committed(List<AppliedChange> changes) {}

    @Override
    public void replaced(long revision) {}
  }
}
