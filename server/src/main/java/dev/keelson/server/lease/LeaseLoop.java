package dev.keelson.server.lease;

import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.status.EtcdError;
import dev.keelson.lease.Lessor;
import dev.keelson.lease.LessorConfig;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.lease.LeaseQuestion.Asker;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.replication.transport.LeaseMessages;
import dev.keelson.server.state.apply.LeaseChange;
import dev.keelson.server.state.apply.LeaseListener;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoredLease;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * The worker that keeps the deadlines of leases ("keelson-lease"). Changes, requests and peer
 * messages pass through one queue, so that a lease is known before a request for it arrives. Other
 * threads only add to the queue, within bounds.
 */
public final class LeaseLoop implements Leases, LeaseListener, AutoCloseable {
  private static final long TICK_NANOS = 100_000_000;
  private static final long SHORTEST_WAIT_NANOS = 1_000_000;
  private static final int MAX_QUESTIONS = 100_000;
  private static final int MAX_PEER_FRAMES = 1_024;
  private static final int MAX_CHANGES = 4_096;

  private final ConcurrentLinkedQueue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final Semaphore peerFrames = new Semaphore(MAX_PEER_FRAMES);
  private final Semaphore changes = new Semaphore(MAX_CHANGES);
  private final LeaseContext context;
  private final MemberFailure failure;
  private final long electionNanos;
  private final Lessor lessor;
  private final LeasePrimary primary;
  private final LeaseRenewals renewals;
  private final LeaseExpiry expiry;
  private final Worker worker;
  private long nextTickNanos;
  private volatile BooleanSupplier isStandby = () -> false;
  private volatile MvccStore store;

  /** The last applied index, and when it last changed or no large command was in progress. */
  private long appliedIndex;

  private long appliedNanos;
  private volatile boolean open = true;

  /** The last round is over: nothing takes from the queue any more. */
  private volatile boolean ended;

  private volatile int count;

  /**
   * The clock and the timeouts of the lease thread.
   *
   * @param requestTimeoutNanos how long a request may wait for its answer
   * @param electionNanos the election timeout
   * @param checkpointNanos how often the remaining time of a long lease is recorded (L14)
   */
  public record Timing(
      Clock clock, long requestTimeoutNanos, long electionNanos, long checkpointNanos) {}

  /**
   * Loads the leases of the store. {@link #start} starts the worker.
   *
   * @param firstId drawn at random at each start
   */
  public LeaseLoop(
      MvccStore store,
      Replica replica,
      LeaseMessages leaseMessages,
      Timing timing,
      MemberFailure failure,
      long firstId,
      Worker worker) {
    var clock = timing.clock;
    long origin = clock.nanoTime();
    this.context =
        new LeaseContext(
            replica,
            leaseMessages,
            this::add,
            () -> clock.nanoTime() - origin,
            timing.requestTimeoutNanos,
            new LeaseContext.Counters());
    this.store = store;
    this.failure = failure;
    this.worker = worker;
    this.electionNanos = timing.electionNanos;
    this.lessor = new Lessor(LessorConfig.of(electionNanos, timing.checkpointNanos));
    this.primary = new LeasePrimary(lessor, replica::status);
    this.renewals = new LeaseRenewals(lessor, primary, context, firstId);
    this.expiry = new LeaseExpiry(lessor, primary, context);
    store.forEachLease(this::put);
    count = lessor.size();
  }

  /** No lease expires while the condition holds. */
  public void holdWhile(BooleanSupplier standby) {
    isStandby = standby;
  }

  public void start() {
    worker.start(new Rounds());
  }

  @Override
  public void close() {
    open = false;
    worker.close();
  }

  /** Work for a client. Its completion is failed if the worker ends before the work. */
  private record Asked(Runnable work, Completion<?> completion) implements Runnable {
    @Override
    public void run() {
      work.run();
    }
  }

  private void add(Completion<?> completion, Runnable work) {
    add(new Asked(work, completion));
    if (ended) {
      failRest();
    }
  }

  /**
   * Fails the requests that no round will take. Called by the worker at its end, and by threads
   * that add a request later.
   */
  private void failRest() {
    for (var left = queue.poll(); left != null; left = queue.poll()) {
      if (left instanceof Asked(var unused, var completion)) {
        completion.complete(new Outcome.Failure<>(EtcdError.STOPPED));
      }
    }
  }

  private void add(Runnable work) {
    queue.add(work);
    worker.wake();
  }

  // ---- Requests of clients
  // -----------------------------------------------------------------------

  @Override
  public void keepAlive(long leaseId, Completion<LeaseTime> completion) {
    ask(leaseId, true, completion);
  }

  @Override
  public void timeToLive(long leaseId, Completion<LeaseTime> completion) {
    ask(leaseId, false, completion);
  }

  private void ask(long leaseId, boolean renew, Completion<LeaseTime> completion) {
    if (!open) {
      completion.complete(new Outcome.Failure<>(EtcdError.STOPPED));
    } else if (context.counters().questions().sum() >= MAX_QUESTIONS) {
      completion.complete(new Outcome.Failure<>(EtcdError.REQUEST_TOO_MANY_REQUESTS));
    } else {
      context.counters().questions().increment();
      var asker = new Asker.Client(completion);
      var question = new LeaseQuestion(leaseId, renew, context.deadlineNanos(), asker);
      add(completion, () -> renewals.ask(question));
    }
  }

  @Override
  public void list(Completion<List<Long>> completion) {
    if (open) {
      add(completion, () -> completion.complete(new Outcome.Success<>(lessor.ids())));
    } else {
      completion.complete(new Outcome.Failure<>(EtcdError.STOPPED));
    }
  }

  @Override
  public LeaseStats stats() {
    var counters = context.counters();
    return new LeaseStats(
        count,
        counters.granted().sum(),
        counters.revoked().sum(),
        counters.renewed().sum(),
        counters.expired().sum());
  }

  // ---- Messages of peers
  // -------------------------------------------------------------------------

  /** Queues forwarded requests of a peer, or drops them: the peer repeats them. */
  public void onQuestions(long peer, LeaseQuestions questions) {
    onFrame(() -> renewals.askedByPeer(peer, questions));
  }

  /** Queues the leader's answers, or drops them: the requests are repeated. */
  public void onAnswers(LeaseAnswers answers) {
    onFrame(() -> renewals.answeredByPeer(answers));
  }

  private void onFrame(Runnable work) {
    if (open && peerFrames.tryAcquire()) {
      add(
          () -> {
            peerFrames.release();
            work.run();
          });
    }
  }

  // ---- Changes from the apply thread
  // -------------------------------------------------------------

  @Override
  public void changed(List<LeaseChange> batch) {
    enqueueChange(() -> batch.forEach(this::follow));
  }

  @Override
  public void termBegan(long term) {
    enqueueChange(() -> primary.termBegan(term, context.now()));
  }

  @Override
  public void reopened(MvccStore same) {
    store = same;
  }

  @Override
  public void replaced(MvccStore installed) {
    store = installed;
    var leases = new ArrayList<StoredLease>();
    installed.forEachLease(leases::add);
    enqueueChange(
        () -> {
          lessor.clear();
          leases.forEach(this::put);
        });
  }

  /**
   * Queues a change. Blocks while the queue is full, unless the worker has ended: a change must not
   * be lost.
   */
  private void enqueueChange(Runnable work) {
    boolean accepted = changes.tryAcquire();
    while (!accepted && open && worker.awaitRound()) {
      accepted = changes.tryAcquire();
    }
    add(
        () -> {
          changes.release();
          work.run();
        });
  }

  // ---- The lease worker -------------------------------------------------------------------------

  private final class Rounds implements Round {
    /** The latest time at which the next round was expected to begin. */
    private long expectedNanos = Long.MAX_VALUE;

    private int lastBatch;

    @Override
    public long run() {
      long now = context.now();
      if (now - electionNanos > expectedNanos) {
        lessor.resume(now); // TM-pause: renewals may have been missed during a pause
      }
      lessor.hold(isStandby.getAsBoolean(), now);
      // What is added meanwhile waits for the next round.
      lastBatch = queue.size();
      for (int waiting = lastBatch; waiting > 0; waiting--) {
        queue.remove().run();
      }
      work();
      if (renewals.isIdle() && (lessor.size() == 0 || !lessor.isPrimary())) {
        expectedNanos = Long.MAX_VALUE; // no deadline runs, so a pause does not matter
        return WHEN_WOKEN;
      }
      long nanos = waitNanos();
      expectedNanos = context.now() + nanos;
      return nanos;
    }

    @Override
    public boolean hasWork() {
      return !queue.isEmpty();
    }

    @Override
    public boolean gathersLoad() {
      return lastBatch >= BUSY_BATCH;
    }

    @Override
    public void end() {
      // The queue may hold outcomes from the replica for requests under way.
      for (var left = queue.poll(); left != null; left = queue.poll()) {
        left.run();
      }
      renewals.failAll(EtcdError.STOPPED);
      ended = true;
      failRest();
    }

    @Override
    public void failed(Throwable cause) {
      open = false;
      failure.memberFailed("keelson-lease", cause);
    }
  }

  private void work() {
    long now = context.now();
    if (now >= nextTickNanos) {
      nextTickNanos = now + TICK_NANOS;
      renewals.tick();
      outlastLargeCommand(now);
    }
    expiry.proposeDue();
    renewals.dispatch();
    count = lessor.size();
  }

  /**
   * Some renewals wait for apply, such as those that need a permission check. No expiry can be
   * applied during a large command either, so the leases stay renewable until shortly after it.
   */
  private void outlastLargeCommand(long now) {
    long applied = store.applied().index();
    if (!store.isUnfinished() || applied != appliedIndex) {
      appliedIndex = applied;
      appliedNanos = now;
    } else if (now - appliedNanos >= electionNanos) {
      lessor.postpone(now, now + electionNanos);
    }
  }

  private long waitNanos() {
    long until = Math.min(nextTickNanos, expiry.nextNanos());
    return Math.max(SHORTEST_WAIT_NANOS, until - context.now());
  }

  private void follow(LeaseChange change) {
    switch (change) {
      case LeaseChange.Put(var lease) -> {
        if (!lessor.contains(lease.id())) {
          context.counters().granted().increment();
        }
        put(lease);
      }
      case LeaseChange.Removed(var id) -> {
        context.counters().revoked().increment();
        lessor.remove(id);
        renewals.removed(id);
      }
    }
  }

  private void put(StoredLease lease) {
    lessor.put(
        lease.id(), lease.ttlSeconds(), lease.remainingSeconds(), lease.epoch(), context.now());
  }
}
