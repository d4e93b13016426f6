package dev.keelson.client;

import dev.keelson.api.keys.EscapingLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the client's own blocking work, on threads that the application's callbacks never use. It
 * also knows what must be released when the client is closed. Thread-safe.
 */
final class BackgroundWork implements Executor {
  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 1_000;

  private final Set<Supplier<CompletableFuture<?>>> releases = ConcurrentHashMap.newKeySet();
  private final Set<Runnable> wakeUps = ConcurrentHashMap.newKeySet();
  private volatile boolean closing;

  /** Created on first use, because most commands need none. Guarded by this. */
  private @Nullable Executor threads;

  @Override
  public void execute(Runnable task) {
    threads().execute(task);
  }

  private synchronized Executor threads() {
    if (threads == null) {
      threads = DefaultExecutor.create();
    }
    return threads;
  }

  /**
   * Runs the action in the background until it succeeds. A refusal is retried only while the action
   * is needed, because it lasts until an operator acts.
   */
  CompletableFuture<Void> retry(Supplier<String> what, Runnable action, BooleanSupplier isNeeded) {
    Predicate<Throwable> isRetried =
        failure -> Failures.isTemporary(failure) || isNeeded.getAsBoolean();
    return CompletableFuture.runAsync(() -> repeat(what, action, isRetried), this)
        .whenComplete(
            (result, bug) -> {
              if (bug != null) {
                log().log(Level.WARNING, "failed to " + what.get(), bug);
              }
            });
  }

  /** Runs the action until it succeeds, fails in another way, or the client is closed. */
  static void repeat(Supplier<String> what, Runnable action, Predicate<Throwable> isRetried) {
    for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
      try {
        action.run();
        return;
      } catch (ClientClosedException e) {
        return;
      } catch (KeelsonException e) {
        if (!isRetried.test(e)) {
          log().log(Level.WARNING, "failed to {0}: {1}", what.get(), e.getMessage());
          return;
        }
        if (pause == FIRST_PAUSE_MILLIS) {
          log().log(Level.WARNING, "failed to {0}, retrying: {1}", what.get(), e.getMessage());
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
      }
    }
  }

  /** Runs code of the application that neither waits for other callbacks nor delays them. */
  static void onNewThread(String name, Runnable task) {
    var thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Registers a release for the client's end, and returns the action that removes it again. */
  Runnable onClose(Supplier<CompletableFuture<?>> release) {
    releases.add(release);
    if (closing) {
      var unused = release.get();
    }
    return () -> releases.remove(release);
  }

  /** As {@link #onClose}, for an action that ends a wait. It may run more than once. */
  Runnable wakeOnClose(Runnable wakeUp) {
    wakeUps.add(wakeUp);
    if (closing) {
      wakeUp.run();
    }
    return () -> wakeUps.remove(wakeUp);
  }

  boolean isClosing() {
    return closing;
  }

  /**
   * Ends all waits, then starts all releases, and also waits for those that the ended waits add.
   */
  CompletableFuture<Void> releaseAll() {
    closing = true;
    wakeUps.forEach(Runnable::run);
    var pending =
        List.copyOf(releases).stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(pending)
        .thenCompose(
            unused -> isReleased() ? CompletableFuture.completedFuture(null) : releaseAll());
  }

  private boolean isReleased() {
    return releases.stream().allMatch(release -> release.get().isDone());
  }

  /** Created at the first log line: looking up a logger takes longer than a call. */
  private static Logger log() {
    return EscapingLogger.of(Coordination.class);
  }
}
