package dev.keelson.server.state.apply;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.StateClaim;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.state.journal.JournalWriter;
import dev.keelson.server.state.timeline.TimelineWriter;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StateHash;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker that applies committed entries ("keelson-apply"). It takes all entries that have
 * gathered, runs them in one atomic write of the store, and then answers their clients.
 */
public final class ApplyLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ApplyLoop.class);

  /** The most entries in one write of the store. */
  private static final int MAX_BATCH_ENTRIES = 2_048;

  /** The most bytes in one write and its answers; one command may go over it. */
  private static final long MAX_BATCH_BYTES = 8 << 20;

  /** All batches that Raft hands over, and a few tasks: the replica thread must never wait. */
  private static final int QUEUE_CAPACITY = RaftConfig.MAX_APPLY_BATCHES + 64;

  private static final String FAILED_NOTE = "failed-command";

  private final ArrayBlockingQueue<Work> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
  private final LiveStore store;
  private final Quota quota;
  private final Listener listener;
  private final Clock clock;
  private final Worker worker;
  private final long slowNanos;
  private volatile boolean open = true;
  private final AtomicLong runningIndex = new AtomicLong();
  private final ApplyMeasures measures = new ApplyMeasures();
  private @Nullable JournalWriter journal;
  private @Nullable TimelineWriter timeline;

  /** The entries that wait while the loop is stopped. The Raft node bounds them. */
  private final List<Entry> backlog = new ArrayList<>();

  private volatile boolean stopped;

  /** What the store had when it was last replaced or reopened. Only such entries may be skipped. */
  private long appliedAtSwitch;

  /** The command that is being executed, and the index of one that must fail instead. */
  private @Nullable Entry executing;

  private long failingIndex;

  /** Receives the results of applying. Called on the apply thread; must not block. */
  public interface Listener {
    /** Whether a client of this member waits for the result. */
    boolean isAwaited(long requestId);

    /** The batch that ends here is about to be written, and can still take records. */
    default void committing(LogPosition position) {}

    /** These changes are visible to readers already. */
    void leasesChanged(List<LeaseChange> changes);

    /** The result of a command, after readers can see it. */
    void completed(long requestId, ApplyResult result);

    /** The first entry of a leader's term is applied, and with it all that came before. */
    void termBegan(long term);

    /** Everything up to this position is applied and visible: this many entries and bytes more. */
    void applied(LogPosition position, int entries, long bytes);

    /** The state hash at an index at which all members compare theirs; empty if there is none. */
    void stateTaken(long index, Optional<StateHash> hash);

    /** A member's claim about its state hash was applied. */
    void claimed(StateClaim claim);

    /** The store has this command already, so its result is unknown. */
    default void resultLost(long requestId) {}

    /** Whether the loop stops until {@link #switchStore}, instead of failing. */
    default boolean survives(EngineException cause) {
      return false;
    }

    /** Reopens the store if this command, which has failed to read, may be left without effect. */
    default boolean prepareToFail(Entry command) {
      return false;
    }

    /** The store has durably passed over this command. */
    default void commandFailed(long index) {}

    void failed(Throwable cause);
  }

  private sealed interface Work {
    record Entries(List<Entry> entries) implements Work {}

    record Task(Runnable task) implements Work {}
  }

  /**
   * Applies to this store. {@link #start} starts the worker.
   *
   * @param slowNanos a batch that takes longer is logged and counted
   */
  public ApplyLoop(
      LiveStore store, Quota quota, Listener listener, Clock clock, Worker worker, long slowNanos) {
    this.store = store;
    this.quota = quota;
    this.listener = listener;
    this.clock = clock;
    this.worker = worker;
    this.slowNanos = slowNanos;
  }

  public ApplyMeasures measures() {
    return measures;
  }

  /** The entry that is being applied, or was applied last. */
  public long runningIndex() {
    return runningIndex.get();
  }

  /** Batches of committed entries that wait to be applied. */
  public int queued() {
    return queue.size();
  }

  public void start() {
    worker.start(new Rounds());
  }

  /** Queues committed entries, in order. The Raft node bounds what is outstanding. */
  public void submit(List<Entry> committed) {
    put(new Work.Entries(committed));
  }

  /** Runs a task between two batches, on the apply thread. */
  public void execute(Runnable task) {
    put(new Work.Task(task));
  }

  /** As {@link #execute}. A stopped loop continues if the task has changed the live store. */
  @SuppressWarnings("ReferenceEquality")
  public void switchStore(Runnable task) {
    execute(
        () -> {
          var before = store.current();
          task.run();
          stopped &= store.current() == before;
          appliedAtSwitch = store.current().applied().index();
        });
  }

  /**
   * Reopens the live store. Apply thread only.
   *
   * @return false if a read has failed, which stops the loop until the next attempt
   */
  public boolean reopenStore() {
    try {
      store.reopen();
      return true;
    } catch (EngineException e) {
      stopped = true;
      if (!listener.survives(e)) {
        throw e;
      }
      return false;
    }
  }

  /** A snapshot replaces the entries that wait. Apply thread only. */
  public void clearBacklog() {
    backlog.clear();
  }

  /** Whether a read of the store has failed, so that no entry is applied. */
  public boolean isStopped() {
    return stopped;
  }

  /** The index of the last command that has failed on the only member of a cluster, or 0. */
  public static long lastFailedCommand(MvccStore store) {
    return store
        .getNote(FAILED_NOTE)
        .map(note -> ByteBuffer.wrap(note.toArray()).getLong())
        .orElse(0L);
  }

  /** Applies what was submitted, then ends the worker. */
  @Override
  public void close() {
    open = false;
    worker.close();
  }

  /** Queues work. Blocks while the queue is full, unless the worker has ended. */
  private void put(Work work) {
    boolean accepted = open && queue.offer(work);
    while (!accepted && open && worker.awaitRound()) {
      accepted = queue.offer(work);
    }
    worker.wake();
  }

  private final class Rounds implements Round {
    private final ArrayList<Work> gathered = new ArrayList<>();
    private long lastEntries;

    @Override
    public long run() {
      if (hasWork()) {
        queue.drainTo(gathered);
        long before = store.current().applied().index();
        process(gathered);
        lastEntries = store.current().applied().index() - before;
        gathered.clear();
      }
      return WHEN_WOKEN;
    }

    @Override
    public boolean hasWork() {
      return !queue.isEmpty();
    }

    @Override
    public long steps() {
      return store.current().steps();
    }

    @Override
    public boolean gathersLoad() {
      return lastEntries >= BUSY_BATCH;
    }

    @Override
    public void end() {
      run();
    }

    @Override
    public void failed(Throwable cause) {
      listener.failed(cause);
    }
  }

  /** The journal of the current store. Apply thread only. */
  private JournalWriter journal() {
    if (journal == null || !journal.writesTo(store.current())) {
      journal =
          new JournalWriter(store.current(), JournalWriter.maxBytesFor(quota.reportedBytes()));
    }
    return journal;
  }

  /** The timeline of the current store. Apply thread only. */
  private TimelineWriter timeline() {
    if (timeline == null || !timeline.writesTo(store.current())) {
      timeline = new TimelineWriter(store.current());
    }
    return timeline;
  }

  private void process(List<Work> gathered) {
    for (var work : gathered) {
      switch (work) {
        case Work.Entries(var entries) -> backlog.addAll(entries);
        case Work.Task(var task) -> {
          applyBacklog();
          task.run();
        }
      }
    }
    applyBacklog();
  }

  private void applyBacklog() {
    while (!stopped && !backlog.isEmpty()) {
      passOverApplied();
      try {
        store.current().setWatched(store.isWatched());
        var batch = new Batch();
        backlog.forEach(batch::apply);
        batch.commit();
        backlog.clear();
      } catch (EngineException e) {
        var command = executing;
        executing = null;
        stopped = true;
        if (!listener.survives(e)) {
          throw e;
        }
        if (command != null && listener.prepareToFail(command)) {
          failingIndex = command.index();
          appliedAtSwitch = store.current().applied().index();
          stopped = false;
        }
      }
    }
  }

  /** A replacement can be ahead of the store that it replaces. */
  private void passOverApplied() {
    int count = Math.clamp(appliedAtSwitch - backlog.getFirst().index() + 1, 0, backlog.size());
    if (count == 0) {
      return;
    }
    var known = backlog.subList(0, count);
    for (var entry : known) {
      var command =
          entry.type() == EntryType.CONFIGURATION
              ? ConfigurationCodec.decodeWithNote(entry.payload()).note()
              : entry.payload();
      if (!command.isEmpty()) {
        listener.resultLost(CommandCodec.decode(command).getRequestId());
      }
    }
    listener.applied(known.getLast().position(), 0, 0);
    known.clear();
  }

  /** Entries that become durable and visible together, and their results, which wait for that. */
  private final class Batch {
    private final List<Answer> answers = new ArrayList<>();
    private final PendingAnswers held = PendingAnswers.fittingTheHeap();
    private final Applier applier = store.applier(held);
    private LogPosition last = store.current().applied();
    private int entries;
    private long bytes;
    private boolean membersChanged;
    private long startNanos = clock.nanoTime();

    void apply(Entry entry) {
      Invariant.check(
          entry.index() == last.index() + 1,
          "cannot apply entry %d after entry %d",
          entry.index(),
          last.index());
      runningIndex.lazySet(entry.index());
      switch (entry.type()) {
        case COMMAND -> {
          var command = CommandCodec.decode(entry.payload());
          if (entry.index() == failingIndex) {
            fail(entry, command.getRequestId());
            return;
          }
          if (command.hasStateClaim()) {
            listener.claimed(command.getStateClaim());
          }
          boolean awaited = listener.isAwaited(command.getRequestId());
          long before = store.current().pendingRevision();
          executing = entry;
          var result = applier.apply(command, entry.position(), awaited);
          executing = null;
          journal().applied(command, before);
          timeline().applied(entry.position(), command.getRequestId());
          store.timelineIs(timeline().id());
          if (awaited) {
            answers.add(new Answer.Result(command.getRequestId(), judged(command, entry, result)));
          }
        }
        case NO_OP -> {
          timeline().applied(entry.position(), 0);
          answers.add(new Answer.TermBegan(entry.term()));
        }
        case CONFIGURATION ->
            applier
                .configure(entry, timeline())
                .ifPresent(
                    done -> {
                      membersChanged = true;
                      var result = new ApplyResult.MembersChanged(done.table());
                      answers.add(new Answer.Result(done.requestId(), result));
                    });
      }
      last = entry.position();
      if (StateComparison.isDue(last.index())) {
        listener.stateTaken(last.index(), store.current().takeStateHash(last));
      }
      bytes += entry.payload().length();
      entries++;
      if (isFull()) {
        commit();
      }
    }

    /**
     * A replay after a crash might succeed, so nothing may follow before the failure is durable.
     */
    private void fail(Entry entry, long requestId) {
      commit();
      last = entry.position();
      entries++;
      var note = ByteBuffer.allocate(Long.BYTES).putLong(entry.index());
      store.current().putNote(FAILED_NOTE, Bytes.wrap(note.array()));
      try {
        commit();
        store.current().flush();
      } catch (EngineException e) {
        throw new IllegalStateException("failed to record the failure of entry " + last.index(), e);
      }
      listener.commandFailed(entry.index());
      listener.completed(
          requestId,
          new ApplyResult.Rejected(StatusCode.UNAVAILABLE, EtcdError.MEMBER_CORRUPT.message()));
    }

    private boolean isFull() {
      return entries >= MAX_BATCH_ENTRIES
          || store.current().pendingBytes() + held.bytes() >= MAX_BATCH_BYTES;
    }

    /**
     * A write that passed the quota before it was proposed, but finds it full now, is applied as on
     * every member. Only the answer changes: the client gets an error, and this member raises its
     * NOSPACE alarm (Q6).
     */
    private ApplyResult judged(Command command, Entry entry, ApplyResult result) {
      if (result instanceof ApplyResult.Refused
          || result instanceof ApplyResult.Rejected
          || quota.admits(Charge.of(command))) {
        return result;
      }
      log.warn("returned NOSPACE for a write that was applied index={}", entry.index());
      return new ApplyResult.Refused(EtcdError.NO_SPACE);
    }

    void commit() {
      if (entries > 0) {
        long commitNanos = clock.nanoTime();
        // readers of the new state must not be checked against the old permissions
        store.auth().announce();
        boolean spilled = store.current().isUnfinished();
        if (spilled) {
          bytes +=
              store.current().pendingBytes(); // flushed soon, so that a restart need not repeat it
        }
        journal().seal();
        listener.committing(last);
        var changes = store.current().commitBatch(last);
        store.auth().publish(); // nor readers of the old state against the new permissions (I21)
        measures.committed(clock.nanoTime() - commitNanos);
        var leaseChanges = applier.takeLeaseChanges();
        if (!leaseChanges.isEmpty()) {
          // before the client gets the answer to its grant (L9)
          listener.leasesChanged(leaseChanges);
        }
        // before any client sees the new revision
        if (spilled) {
          store.announceSpilled();
        } else {
          store.announce(changes);
        }
        for (var answer : answers) {
          answer.giveTo(listener);
        }
        listener.applied(last, entries, bytes);
        if (membersChanged) {
          store.members().announce();
        }
        measure();
      }
      answers.clear();
      held.clear();
      membersChanged = false;
      entries = 0;
      bytes = 0;
      startNanos = clock.nanoTime();
    }

    private void measure() {
      long nanos = clock.nanoTime() - startNanos;
      measures.applied(entries, nanos, nanos > slowNanos);
      if (nanos > slowNanos) {
        log.warn("slow apply ms={} entries={} index={}", nanos / 1_000_000, entries, last.index());
      }
    }
  }

  private sealed interface Answer {
    void giveTo(Listener listener);

    record Result(long requestId, ApplyResult result) implements Answer {
      @Override
      public void giveTo(Listener listener) {
        listener.completed(requestId, result);
      }
    }

    record TermBegan(long term) implements Answer {
      @Override
      public void giveTo(Listener listener) {
        listener.termBegan(term);
      }
    }
  }
}
