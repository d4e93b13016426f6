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
 */
public final class AsyncKv {
  private final Calls calls;
  private final Requests requests;

  AsyncKv(Calls calls, Requests requests) {
    this.calls = calls;
    this.requests = requests;
  }

  /** Executes an operation and returns a future for its result. */
  public <R> CompletableFuture<R> run(Op<R> operation) {
    return calls.startAsync(requests.of(operation));
  }

  /** Reads the result within the call: cancelling a dependent future would not end the call. */
  private <R, T> CompletableFuture<T> run(Op<R> operation, Function<R, T> result) {
    return calls.startAsync(requests.of(operation).then(result));
  }

  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    return run(Get.key(key), GetResult::first);
  }

  public CompletableFuture<Optional<KeyValue>> get(String key) {
    return get(Bytes.of(key));
  }

  /** Sets the value of a key and returns a future for the revision of the write. */
  public CompletableFuture<Long> put(Bytes key, Bytes value) {
    return run(Put.of(key, value), PutResult::revision);
  }

  public CompletableFuture<Long> put(String key, String value) {
    return put(Bytes.of(key), Bytes.of(value));
  }

  /** Deletes a key and returns a future that completes with {@code true} if the key existed. */
  public CompletableFuture<Boolean> delete(Bytes key) {
    return run(Delete.key(key), result -> result.deleted() > 0);
  }

  public CompletableFuture<Boolean> delete(String key) {
    return delete(Bytes.of(key));
  }

  public CompletableFuture<Boolean> putIfAbsent(Bytes key, Bytes value) {
    return run(Requests.putIfAbsent(key, value), TxnResult::succeeded);
  }

  public CompletableFuture<Boolean> replace(KeyValue seen, Bytes value) {
    return run(Requests.replace(seen, value), TxnResult::succeeded);
  }

  public CompletableFuture<Boolean> compareAndSet(Bytes key, Bytes expected, Bytes value) {
    return run(Requests.compareAndSet(key, expected, value), TxnResult::succeeded);
  }
}
