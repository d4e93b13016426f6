package dev.keelson.server.support;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes what was opened, in reverse order, all of it even if a part fails. Owned by the thread
 * that opens, until that is {@link #complete}.
 */
public final class CloseStack implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CloseStack.class);

  private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
  private final CompletableFuture<Void> complete = new CompletableFuture<>();

  public void add(AutoCloseable resource) {
    opened.push(resource);
  }

  /** Nothing more is added. */
  public void complete() {
    complete.complete(null);
  }

  /** For another thread than the one that opens: before this it must not close. */
  public void awaitComplete() {
    complete.join();
  }

  @Override
  @SuppressWarnings("IllegalCatch") // the others must be closed all the same
  public void close() {
    for (var next = opened.poll(); next != null; next = opened.poll()) {
      try {
        next.close();
      } catch (Exception e) {
        log.error("cannot close {}", next.getClass().getSimpleName(), e);
      }
    }
  }
}
