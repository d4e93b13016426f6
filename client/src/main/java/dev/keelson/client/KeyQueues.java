package dev.keelson.client;

import dev.keelson.api.status.StatusCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Lets the threads of one client update a key in turn, so that they do not conflict. Thread-safe.
 */
final class KeyQueues {
  /** The end of the last turn that was requested for each key. */
  private final Map<Bytes, CompletableFuture<Boolean>> lastTurns = new ConcurrentHashMap<>();

  private final Duration longestCall;
  private final Executor background;

  /** Ends early if a call takes long, because a write to a stalled member waits for its timeout. */
  record Turn(CompletableFuture<Boolean> end, Duration longestCall) {
    <R> R run(Kv kv, Op<R> operation) {
      var stalled = new CompletableFuture<Boolean>();
      var unused =
          stalled
              .completeOnTimeout(
                  true, TimeUnit.NANOSECONDS.convert(longestCall), TimeUnit.NANOSECONDS)
              .thenAccept(
                  isStalled -> {
                    if (isStalled) {
                      end.complete(true);
                    }
                  });
      try {
        return kv.run(operation);
      } finally {
        stalled.complete(false);
      }
    }
  }

  KeyQueues(Duration longestCall, Executor background) {
    this.longestCall = longestCall;
    this.background = background;
  }

  /**
   * Runs the action after those that have queued for the key earlier.
   *
   * @throws UnavailableException if the deadline passes or the thread is interrupted before that
   */
  <T> T inTurn(Bytes key, Deadline deadline, Function<Turn, T> action) {
    var end = new CompletableFuture<Boolean>();
    var unused = end.thenRun(() -> lastTurns.remove(key, end));
    var previous = lastTurns.put(key, end);
    try {
      if (previous != null) {
        previous.get(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
      }
      return action.apply(new Turn(end, longestCall));
    } catch (TimeoutException | ExecutionException e) {
      throw timedOut(key);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(StatusCode.CANCELLED, "request cancelled before it was sent");
    } finally {
      if (previous == null || previous.isDone()) {
        end.complete(true);
      } else {
        var unusedToo = previous.thenRunAsync(() -> end.complete(true), background);
      }
    }
  }

  static UnavailableException timedOut(Bytes key) {
    return new UnavailableException(
        StatusCode.DEADLINE_EXCEEDED, "timed out because of concurrent updates of " + key);
  }
}
