package dev.keelson.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The asynchronous form of {@link Kv}. This class is thread-safe.
 *
 * <p>Futures complete on the client's executor, never on its I/O thread, so dependent stages may
 * block. A failed call completes its future with a {@link KeelsonException}. Cancelling a future
 * cancels the call, but a write may still take effect.
 *
 * <p>No method blocks, so an interrupt has no effect on a call. Interrupting a thread that waits
 * for a future does not cancel the call.
 */
public final class AsyncKv {
  private final Calls calls;
  private final Requests requests;

  AsyncKv(Calls calls, Requests requests) {
    this.calls = calls;
    this.requests = requests;
  }

  /**
   * Executes an operation and returns a future for its result. A timeout fails the future; see
   * {@link Kv} for the outcome. An interrupt has no effect.
   */
  public <R> CompletableFuture<R> run(Op<R> operation) {
    return calls.startAsync(requests.of(operation));
  }

  /** Reads the result within the call: cancelling a dependent future would not end the call. */
  private <R, T> CompletableFuture<T> run(Op<R> operation, Function<R, T> result) {
    return calls.startAsync(requests.of(operation).then(result));
  }

  /**
   * Reads a key, as {@link Kv#get(Bytes)} does. A timeout fails the future with {@link
   * UnavailableException}. An interrupt has no effect.
   */
  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    return run(Get.key(key), GetResult::first);
  }

  /**
   * As {@link #get(Bytes)}, with a UTF-8 key. A timeout fails the future with {@link
   * UnavailableException}. An interrupt has no effect.
   */
  public CompletableFuture<Optional<KeyValue>> get(String key) {
    return get(Bytes.of(key));
  }

  /**
   * Sets the value of a key and returns a future for the revision of the write. A timeout fails the
   * future; see {@link Kv} for the outcome. An interrupt has no effect.
   */
  public CompletableFuture<Long> put(Bytes key, Bytes value) {
    return run(Put.of(key, value), PutResult::revision);
  }

  /**
   * As {@link #put(Bytes, Bytes)}, with UTF-8 strings. A timeout fails the future; see {@link Kv}
   * for the outcome. An interrupt has no effect.
   */
  public CompletableFuture<Long> put(String key, String value) {
    return put(Bytes.of(key), Bytes.of(value));
  }

  /**
   * Deletes a key and returns a future that completes with {@code true} if the key existed. A
   * timeout fails the future; see {@link Kv} for the outcome. An interrupt has no effect.
   */
  public CompletableFuture<Boolean> delete(Bytes key) {
    return run(Delete.key(key), result -> result.deleted() > 0);
  }

  /**
   * As {@link #delete(Bytes)}, with a UTF-8 key. A timeout fails the future; see {@link Kv} for the
   * outcome. An interrupt has no effect.
   */
  public CompletableFuture<Boolean> delete(String key) {
    return delete(Bytes.of(key));
  }

  /**
   * The asynchronous form of {@link Kv#putIfAbsent(Bytes, Bytes)}. A timeout fails the future; see
   * {@link Kv} for the outcome. An interrupt has no effect.
   */
  public CompletableFuture<Boolean> putIfAbsent(Bytes key, Bytes value) {
    return run(Requests.putIfAbsent(key, value), TxnResult::succeeded);
  }

  /**
   * The asynchronous form of {@link Kv#replace}. A timeout fails the future; see {@link Kv} for the
   * outcome. An interrupt has no effect.
   */
  public CompletableFuture<Boolean> replace(KeyValue seen, Bytes value) {
    return run(Requests.replace(seen, value), TxnResult::succeeded);
  }

  /**
   * The asynchronous form of {@link Kv#compareAndSet(Bytes, Bytes, Bytes)}. A timeout fails the
   * future; see {@link Kv} for the outcome. An interrupt has no effect.
   */
  public CompletableFuture<Boolean> compareAndSet(Bytes key, Bytes expected, Bytes value) {
    return run(Requests.compareAndSet(key, expected, value), TxnResult::succeeded);
  }
}
