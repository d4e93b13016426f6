package dev.keelson.client.shedlock;

import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.client.Bytes;
import dev.keelson.client.Condition;
import dev.keelson.client.Connection;
import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import net.javacrumbs.shedlock.core.ClockProvider;

/**
 * The lock under which a ShedLock job runs. A job that exceeds {@code lockAtMostFor} loses its lock
 * without being stopped, so guard its writes with {@link #run} or {@link #token}. This class is
 * thread-safe.
 */
public final class JobLock {
  private static final Logger LOG = EscapingLogger.of(JobLock.class);
  private static final Duration MIN_TTL = Duration.ofSeconds(1);

  /** Concurrent, because another thread may unlock. */
  private static final ThreadLocal<Deque<JobLock>> OPEN =
      ThreadLocal.withInitial(ConcurrentLinkedDeque::new);

  private final KeelsonClient client;
  private final Bytes key;
  private final long token;
  private final Bytes holder;
  private final Deque<JobLock> openInThread = OPEN.get();

  /** Whether the lock is known to have ended. A restore can bring its key back. */
  private volatile boolean ended;

  /** Guards the fields below. */
  private final ReentrantLock lock = new ReentrantLock();

  private long lease;

  /**
   * Becomes true when the time is over, and false if it is cancelled. A lease counts whole seconds
   * and has a minimum, so it only releases the lock of a process that has crashed.
   */
  private CompletableFuture<Boolean> expiry;

  private Instant until;

  private JobLock(KeelsonClient client, KeyValue created, Instant until) {
    this.client = client;
    this.key = created.key();
    this.token = created.createRevision();
    this.holder = created.value();
    this.lease = created.lease();
    this.until = until;
    this.expiry = expireAt(until);
  }

  static JobLock open(KeelsonClient client, KeyValue created, Instant until) {
    var opened = new JobLock(client, created, until);
    // A caller may let its locks expire instead of unlocking them.
    opened.openInThread.removeIf(earlier -> earlier.key.equals(opened.key));
    opened.openInThread.addLast(opened);
    return opened;
  }

  /**
   * Returns the lock that this thread acquired last and has not unlocked, even if it has expired.
   *
   * @throws IllegalStateException if there is no such lock
   */
  public static JobLock current() {
    JobLock innermost = OPEN.get().peekLast();
    if (innermost == null) {
      throw new IllegalStateException("this thread holds no lock of a KeelsonLockProvider");
    }
    return innermost;
  }

  /**
   * Returns the fencing token, which is greater than the token of every previous holder. Extending
   * the lock does not change it.
   */
  public long token() {
    return token;
  }

  /** Returns a transaction condition that holds until the lock is released or expires. */
  public Condition guard() {
    return Condition.on(key).createRevisionIs(token).onlyWhile(() -> !ended);
  }

  /**
   * Executes a transaction if the lock is still held. The check and the transaction are atomic.
   *
   * @throws OwnershipLostException if the lock is no longer held, in which case the transaction was
   *     not executed
   * @throws KeelsonException on a timeout or an interrupt; see {@link dev.keelson.client.Kv} for
   *     the outcome
   */
  public TxnResult run(Txn transaction) {
    TxnResult outer = client.kv().run(ifHeld().then(transaction));
    if (!outer.succeeded()) {
      ended = true;
      throw new OwnershipLostException(key + " with token " + token + " is no longer held");
    }
    return outer.of(transaction);
  }

  /** Moves the end of the lock. Returns false if the lock has expired. */
  boolean holdUntil(Instant end) {
    lock.lock();
    try {
      if (isOver(until) || !expiry.complete(false)) {
        release();
        return false;
      }
      try {
        long next = grantUntil(client, end);
        Txn move = ifHeld().then(Put.keepingValue(key, next));
        if (!client.kv().run(move).succeeded()) {
          ended = true;
          discard(client, next);
          return false;
        }
        long previous = lease;
        lease = next;
        until = end;
        discard(client, previous);
        return true;
      } finally {
        expiry = expireAt(until);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Releases the lock now, or at the given time if that is later. */
  void close(Instant notBefore) {
    openInThread.remove(this);
    boolean interrupted = Thread.interrupted(); // the calls would fail at once
    lock.lock();
    try {
      if (client.connection().state() == Connection.State.DISCONNECTED) {
        releaseLater(notBefore); // waiting for a call would delay a shutdown
      } else if (isOver(notBefore)) {
        expiry.complete(false);
        release();
      } else {
        boolean unused = holdUntil(notBefore);
      }
    } catch (KeelsonException e) {
      // An exception would hide the result of the job.
      LOG.log(Level.WARNING, "failed to release {0}, retrying: {1}", key, e.getMessage());
      releaseLater(notBefore);
    } finally {
      lock.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void releaseLater(Instant notBefore) {
    ended = true;
    expiry.complete(false);
    runLater(client, deletion(), notBefore, until);
  }

  /** Runs a repeatable transaction in the background, and retries it through an outage. */
  static void runLater(KeelsonClient client, Txn transaction, Instant from, Instant giveUpAt) {
    Runnable unlessExpired =
        () -> {
          if (!isOver(giveUpAt.plus(MIN_TTL))) {
            TxnResult unused = client.kv().run(transaction);
          }
        };
    Runnable attempt =
        () -> {
          var unused =
              client
                  .coordination()
                  .retryInBackground("release a job lock", unlessExpired, () -> true);
        };
    CompletableFuture.delayedExecutor(left(from).toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(attempt);
  }

  /** Deletes the key first: after an extension with a lost response, its lease is unknown. */
  private void release() {
    ended = true;
    TxnResult unused = client.kv().run(deletion());
    discard(client, lease);
  }

  private Txn deletion() {
    return Txn.when(key).createRevisionIs(token).and(key).valueIs(holder).then(Delete.key(key));
  }

  /** After a restore, another holder can have the same token. */
  private Txn ifHeld() {
    return Txn.when(guard()).and(key).valueIs(holder);
  }

  private CompletableFuture<Boolean> expireAt(Instant end) {
    var timer = new CompletableFuture<Boolean>();
    var unused =
        timer
            .completeOnTimeout(true, left(end).toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(
                expired -> {
                  if (expired) {
                    ended = true;
                    var unusedToo = client.kv().async().run(deletion());
                  }
                });
    return timer;
  }

  static long grantUntil(KeelsonClient client, Instant end) {
    Duration left = left(end);
    return client.leases().grant(left.compareTo(MIN_TTL) < 0 ? MIN_TTL : left).id();
  }

  static void discard(KeelsonClient client, long lease) {
    try {
      boolean unused = client.leases().revoke(lease);
    } catch (KeelsonException e) {
      LOG.log(Level.DEBUG, "failed to revoke a lease, which will expire: {0}", e.getMessage());
    }
  }

  private static boolean isOver(Instant end) {
    return !end.isAfter(ClockProvider.now());
  }

  private static Duration left(Instant end) {
    return Duration.between(ClockProvider.now(), end);
  }
}
