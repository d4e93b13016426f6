package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads and writes keys. This class is thread-safe. Its methods block until the response arrives,
 * which suits virtual threads. Use {@link #async()} for futures.
 *
 * <p>Reads are strictly serializable by default, and are retried on other members until the call
 * timeout expires. A write is applied at most once. If its outcome is unknown, the call throws
 * {@link IndefiniteException}.
 *
 * <p>{@link #put} detaches a key from its lease, as in etcd. {@link #replace}, {@link
 * #compareAndSet} and {@link #update} keep the lease.
 *
 * <p>If the calling thread is interrupted, the call fails immediately with a {@link
 * DefiniteException} or an {@link IndefiniteException}, depending on what is known about its
 * outcome. The thread's interrupt status remains set.
 *
 * <p>Calls ignore the deadline and the cancellation of the caller's {@code io.grpc.Context}. Use
 * {@link #within} to limit a call.
 *
 * <p>On a timeout or an interrupt, a read or an unsent write throws {@link UnavailableException},
 * and a write that may have been applied throws {@link IndefiniteException}. A call that the
 * cluster rejects for overload until the timeout can throw {@link OverloadedException} instead.
 */
public final class Kv {
  private static final long FIRST_BACKOFF_NANOS = 1_000_000;
  private static final int MAX_BACKOFF_DOUBLINGS = 6;

  private final Calls calls;
  private final Requests requests;
  private final AsyncKv async;

  Kv(Calls calls, Requests requests) {
    this.calls = calls;
    this.requests = requests;
    this.async = new AsyncKv(calls, requests);
  }

  /** Returns the asynchronous form of this API. */
  public AsyncKv async() {
    return async;
  }

  /** Returns a view of this API with a different call timeout, which includes retries. */
  public Kv within(Duration timeout) {
    return new Kv(calls, new Requests(requests.namespace(), timeout));
  }

  /** Returns a view of this API that converts keys and values with the given codecs. */
  public <K, V> TypedKv<K, V> typed(Codec<K> keys, Codec<V> values) {
    return new TypedKv<>(this, keys, values);
  }

  /**
   * Executes an operation and returns its result.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public <R> R run(Op<R> operation) {
    return calls.await(requests.of(operation));
  }

  /** Starts a call whose future does not depend on the client's executor. */
  <R> CallFuture<R> start(Op<R> operation) {
    return calls.start(requests.of(operation));
  }

  /** For a transaction that may be applied twice, and so can leave a stalled member. */
  TxnResult runRepeatable(Txn transaction) {
    return calls.await(requests.txn(transaction, CallKind.REPEATABLE_WRITE));
  }

  /**
   * As {@link #get(Bytes)}, with a UTF-8 key.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public Optional<KeyValue> get(String key) {
    return get(Bytes.of(key));
  }

  /**
   * Returns the key-value pair, or an empty optional if the key does not exist.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public Optional<KeyValue> get(Bytes key) {
    return run(Get.key(key)).first();
  }

  /**
   * Sets the value of a key and returns the revision of the write.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public long put(String key, String value) {
    return put(Bytes.of(key), Bytes.of(value));
  }

  /**
   * As {@link #put(String, String)}, with a binary key and value.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public long put(Bytes key, Bytes value) {
    return run(Put.of(key, value)).revision();
  }

  /**
   * Deletes a key and returns {@code true} if the key existed.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean delete(String key) {
    return delete(Bytes.of(key));
  }

  /**
   * As {@link #delete(String)}, with a binary key.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean delete(Bytes key) {
    return run(Delete.key(key)).deleted() > 0;
  }

  /**
   * Creates a key if it does not exist.
   *
   * @return {@code true} if the key was created, or {@code false} if it already existed and was
   *     left unchanged
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean putIfAbsent(String key, String value) {
    return putIfAbsent(Bytes.of(key), Bytes.of(value));
  }

  /**
   * As {@link #putIfAbsent(String, String)}, with a binary key and value.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean putIfAbsent(Bytes key, Bytes value) {
    return run(Requests.putIfAbsent(key, value)).succeeded();
  }

  /**
   * Sets the value of a key if the key has not been modified since {@code seen} was read.
   *
   * @return {@code true} if the value was set
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean replace(KeyValue seen, Bytes value) {
    return run(Requests.replace(seen, value)).succeeded();
  }

  /**
   * Sets the value of a key if its current value equals {@code expected}. This method does not
   * detect that the key had other values in the meantime. Use {@link #replace} for that.
   *
   * @return {@code true} if the value was set
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean compareAndSet(Bytes key, Bytes expected, Bytes value) {
    return run(Requests.compareAndSet(key, expected, value)).succeeded();
  }

  /**
   * As {@link #compareAndSet(Bytes, Bytes, Bytes)}, with UTF-8 strings.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean compareAndSet(String key, String expected, String value) {
    return compareAndSet(Bytes.of(key), Bytes.of(expected), Bytes.of(value));
  }

  /**
   * Deletes a key if it has not been modified since {@code seen} was read.
   *
   * @return {@code true} if the key was deleted
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean deleteIfUnchanged(KeyValue seen) {
    return run(Requests.deleteIfUnchanged(seen)).succeeded();
  }

  /**
   * Atomically replaces the value of a key with the result of a function. If another write modifies
   * the key concurrently, the update is retried, so the function may be called several times. The
   * threads of one client update a key in turn. Each read and write has its own call timeout.
   *
   * @return the value that was written
   * @throws IndefiniteException if the outcome of an attempt is unknown; no further attempt is made
   * @throws UnavailableException if conflicts continue until the call timeout
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public Bytes update(Bytes key, Function<Optional<Bytes>, Bytes> change) {
    requireNonNull(change, "change");
    var deadline = Deadline.in(requests.timeout());
    Bytes fullKey = requests.namespace().outward(key);
    return calls.updates().inTurn(fullKey, deadline, turn -> update(key, change, deadline, turn));
  }

  private Bytes update(
      Bytes key, Function<Optional<Bytes>, Bytes> change, Deadline deadline, KeyQueues.Turn turn) {
    Optional<KeyValue> seen = get(key);
    for (int conflicts = 0; ; conflicts++) {
      Bytes next = change.apply(seen.map(KeyValue::value));
      Get now = Get.key(key);
      Txn txn =
          Txn.when(key)
              .modRevisionIs(seen.map(KeyValue::modRevision).orElse(0L))
              .then(seen.isPresent() ? Put.of(key, next).keepingLease() : Put.of(key, next))
              .orElse(now);
      TxnResult result = turn.run(this, txn);
      if (result.succeeded()) {
        return next;
      }
      if (deadline.isOver()) {
        throw KeyQueues.timedOut(key);
      }
      seen = result.of(now).first();
      if (conflicts > 0) { // other clients keep writing the key
        long limit = FIRST_BACKOFF_NANOS << Math.min(conflicts, MAX_BACKOFF_DOUBLINGS);
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(limit));
        seen = get(key);
      }
    }
  }

  /**
   * Returns a stream that reads a range in batches as it is consumed. All batches are read at the
   * revision of the first, and memory use does not depend on the size of the range. Close the
   * stream if you do not consume it completely.
   *
   * <p>The stream throws {@link CompactedException} if its revision is compacted before the last
   * batch is read. Consuming the stream throws {@link UnavailableException} on a timeout or an
   * interrupt. The timeout applies to each batch.
   *
   * @throws IllegalArgumentException if {@code get} is not in ascending key order, has a revision
   *     filter, or reads only the count
   */
  public Stream<KeyValue> stream(Get get) {
    if (!get.isPageable()) {
      throw new IllegalArgumentException(
          "stream() requires ascending key order, without revision filters or countOnly()");
    }
    var scan = new Scan(calls, requests, get);
    int traits = Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL;
    var pieces = Spliterators.spliteratorUnknownSize(scan, traits);
    return StreamSupport.stream(pieces, false).onClose(scan::close);
  }

  /**
   * Compacts the store, which discards the history before the given revision.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public void compact(long revision) {
    long unused = calls.await(requests.compact(revision));
  }
}
