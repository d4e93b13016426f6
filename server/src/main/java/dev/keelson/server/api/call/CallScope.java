package dev.keelson.server.api.call;

import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.auth.Client;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The lifetime of one call, as its handler sees it. Work that is passed to another thread or queue
 * through the scope keeps the call's memory charged until it has run, even if the call ends first.
 * The scope also releases what a handler has charged. Thread-safe.
 */
public interface CallScope {
  /** Whether the client no longer waits: it has canceled, timed out or disconnected. */
  boolean isCancelled();

  /** Continues on the connection's thread, unless the call is canceled by then. */
  void resume(Runnable work);

  /** As {@link #resume}, after a delay. */
  void resumeAfter(long millis, Runnable work);

  /**
   * Wraps a callback for a queue, which must complete it exactly once, even if it rejects the work.
   * It runs on the thread that completes it.
   */
  <T> Completion<T> track(Completion<T> callback);

  /**
   * As {@link #track}, but the outcome is {@linkplain #resume passed to the connection's thread}.
   */
  default <T> Completion<T> onOutcome(Consumer<Outcome<T>> next) {
    return track(outcome -> resume(() -> next.accept(outcome)));
  }

  /** As {@link #onOutcome}, for a callback that cannot fail. */
  default <T> Consumer<T> callback(Consumer<T> next) {
    Completion<T> tracked =
        onOutcome(outcome -> next.accept(((Outcome.Success<T>) outcome).value()));
    return value -> tracked.complete(new Outcome.Success<>(value));
  }

  /** Continues on the connection's thread with the result or the failure of a future. */
  default <T> void whenComplete(
      CompletionStage<T> future, BiConsumer<T, @Nullable Throwable> next) {
    Consumer<Runnable> resumed = callback(Runnable::run);
    var unused =
        future.whenComplete((value, failure) -> resumed.accept(() -> next.accept(value, failure)));
  }

  /**
   * Declares that the watch hub has keys of this call. When the call ends, the scope passes its
   * release to this executor, which must run it after the hub has dropped them. Call it on the
   * connection's thread.
   */
  void endThrough(Executor hub);

  /** From now on, reports the bytes that the call sends, and some for each key that it scans. */
  void reportReadsTo(LongConsumer bytes);

  Credentials credentials();

  /** The user and address of the caller. */
  Client client();
}
