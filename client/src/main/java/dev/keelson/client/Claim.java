package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A key that this process has created on a lease, and owns until it is released or lost. The claim
 * is lost if the lease is lost, if the key is deleted or replaced, if a restore removes the key, or
 * if the client is closed. A lost claim releases itself. This class is thread-safe.
 *
 * @see Coordination#claim
 */
public final class Claim implements AutoCloseable {
  private final Coordination coordination;
  private final KeptLease lease;
  private final Bytes key;
  private final long token;

  /** The lease of the key, which is 0 if the key outlives the claim. */
  private final long keyLease;

  private final KeyMonitor monitor;

  /** Completes with whether the claim was lost. */
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicBoolean releasing = new AtomicBoolean();
  private volatile CompletionStage<?> work = CompletableFuture.completedFuture(null);
  private volatile boolean ownsLease;
  private volatile boolean handedOver;

  /** Keeps the monitor from reporting the deletion by {@link #releaseWith} as a loss. */
  private final ReentrantLock deleting = new ReentrantLock();

  private Claim(Coordination coordination, KeptLease lease, Bytes key, long token, long keyLease) {
    this.coordination = coordination;
    this.lease = lease;
    this.key = key;
    this.token = token;
    this.keyLease = keyLease;
    this.monitor = new KeyMonitor(coordination, key, this::check);
  }

  static Claim start(
      Coordination coordination, KeptLease lease, Bytes key, long token, long keyLease) {
    var claim = new Claim(coordination, lease, key, token, keyLease);
    claim.monitor.start();
    var unused = lease.lostOr(claim.ended).thenRun(claim::lose);
    var unusedToo =
        claim.released.thenRun(coordination.calls().background().onClose(claim::loseAndRelease));
    return claim;
  }

  /** Returns the claimed key, without the client's namespace. */
  public Bytes key() {
    return key;
  }

  /** Returns the create revision of the key. */
  public long token() {
    return token;
  }

  /** Returns the lease that this claim depends on. */
  public KeptLease lease() {
    return lease;
  }

  /** Returns whether the claim is neither released nor known to be lost. Does not block. */
  public boolean isHeld() {
    if (!lease.isAlive()) {
      lose(); // a late renewal must not revive a claim that was reported as lost
    }
    return !ended.isDone();
  }

  /**
   * Executes a transaction if the key is still this claim's. The check is part of the transaction.
   *
   * @throws OwnershipLostException if it is not, in which case nothing was executed
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public TxnResult run(Txn transaction) {
    // A restore can bring back the key of a claim that has ended.
    if (isHeld()) {
      Txn guard = Txn.when(key).createRevisionIs(token).and(key).leaseIs(keyLease);
      TxnResult outer = coordination.client().kv().run(guard.then(transaction));
      if (outer.succeeded()) {
        return outer.of(transaction);
      }
      lose();
    }
    coordination.checkOpen();
    throw new OwnershipLostException(key + " with token " + token + " is no longer held");
  }

  /**
   * As {@link #run}, and releases the claim atomically if the transaction's conditions hold.
   * Otherwise the claim is still held. An interrupt does not cancel the call.
   *
   * @throws KeelsonException on a timeout; see {@link Kv} for the outcome
   */
  public TxnResult releaseWith(Txn transaction) {
    return endWith(transaction.then(Delete.key(key)), false);
  }

  /**
   * As {@link #releaseWith}, for an {@linkplain Coordination#adopt adopted} claim. The transaction
   * itself must delete the key or give it another lease. If it succeeds, the lease stays open. An
   * interrupt does not cancel the call.
   *
   * @throws KeelsonException on a timeout; see {@link Kv} for the outcome
   */
  public TxnResult handOver(Txn transaction) {
    return endWith(transaction, true);
  }

  private TxnResult endWith(Txn withRelease, boolean keepLease) {
    deleting.lock();
    try {
      TxnResult result = coordination.uninterruptibly(() -> run(withRelease));
      if (result.succeeded() && ended.complete(false) && keepLease) {
        handedOver = true;
        release();
      }
      return result;
    } finally {
      deleting.unlock();
    }
  }

  /** Runs the action on a new thread when the claim is lost, or if it has been. */
  public void onLoss(Runnable action) {
    requireNonNull(action, "action");
    var unused =
        ended.thenAccept(
            lost -> {
              if (lost) {
                BackgroundWork.onNewThread("keelson-loss", action);
              }
            });
  }

  /** Makes the release close the lease, which must serve only this claim. */
  public void closeLeaseOnRelease() {
    ownsLease = true;
    if (releasing.get()) { // it is lost already
      var unused = lease.release();
    }
  }

  /** Delays the release of a lost claim until the work that it protects has stopped. */
  public void releaseAfter(CompletionStage<?> protectedWork) {
    work = protectedWork;
  }

  /**
   * Deletes the key. Waits up to three seconds for the confirmation, even if the thread is
   * interrupted. After that timeout, the release continues in the background.
   */
  @Override
  public void close() {
    ended.complete(false);
    release();
    boolean unused = coordination.calls().connection().awaitRelease(released);
  }

  /** The action must not block. */
  void whenEnded(Runnable action) {
    var unused = ended.thenRun(action);
  }

  private void check() {
    var found = coordination.client().kv().run(Get.key(key)).first();
    if (found.filter(kv -> kv.createRevision() == token && kv.lease() == keyLease).isEmpty()) {
      deleting.lock();
      try {
        lose();
      } finally {
        deleting.unlock();
      }
      lease.claims().removeRestored();
    }
  }

  CompletableFuture<?> loseAndRelease() {
    lose();
    return released;
  }

  private void lose() {
    if (ended.complete(true)) {
      var unused = work.whenComplete((result, failure) -> release());
    }
  }

  private void release() {
    if (releasing.getAndSet(true)) {
      return;
    }
    monitor.close();
    if (handedOver) {
      released.complete(null);
      return;
    }
    Bytes fullKey = coordination.namespace().outward(key);
    var removal =
        ownsLease || lease.isRevoked()
            ? lease.release()
            : lease.claims().remove(coordination.calls(), fullKey, token, null);
    var unused = removal.whenComplete((result, failure) -> released.complete(null));
  }
}
