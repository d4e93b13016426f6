package dev.keelson.server.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Operators' requests for a full backup. Any thread adds them, and the writer's serves them. */
final class BackupRequests {
  private static final int MAX_WAITING = 16;

  private final BlockingQueue<Request> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
  private final List<Request> running = new ArrayList<>();

  /** Whether changes are wanted at once, even during a full backup. */
  final AtomicBoolean isUrgent = new AtomicBoolean();

  private record Request(boolean acceptsRollback, CompletableFuture<String> file) {}

  CompletableFuture<String> add(boolean acceptsRollback) {
    var request = new Request(acceptsRollback, new CompletableFuture<>());
    return waiting.offer(request)
        ? request.file
        : CompletableFuture.failedFuture(
            new IOException(MAX_WAITING + " requests are already waiting for the backup location"));
  }

  /** Returns whether there are any. A later request needs a later backup. */
  boolean begin() {
    waiting.drainTo(running);
    return !running.isEmpty();
  }

  boolean acceptRollback() {
    return running.stream().anyMatch(Request::acceptsRollback);
  }

  void complete(String file) {
    running.forEach(request -> request.file.complete(file));
    running.clear();
  }

  /** Fails the waiting requests too. */
  void fail(Throwable cause) {
    waiting.drainTo(running);
    running.forEach(request -> request.file.completeExceptionally(cause));
    running.clear();
  }
}
