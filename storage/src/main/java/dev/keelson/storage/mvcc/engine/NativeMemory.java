package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.work.ThreadPool;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;

/**
 * Direct buffers that are freed on {@link #close}, without a garbage collection.
 *
 * <p>{@code java.lang.foreign} is a preview API in Java 21. The methods used here are the same in
 * all later versions, and calling them by reflection does not need {@code --enable-preview}.
 */
public final class NativeMemory implements AutoCloseable {
  private static final String ARENA = "java.lang.foreign.Arena";
  private static final String SEGMENT = "java.lang.foreign.MemorySegment";

  /** Closing a shared arena waits for all threads of the JVM, and a cache has thousands of them. */
  private static final Executor CLOSER =
      new ThreadPool(
          0,
          1,
          Duration.ofMillis(1),
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("keelson-free").factory());

  private final boolean shared;
  private final Object arena;

  /**
   * Creates an owner without buffers.
   *
   * @param shared whether other threads may use them, which makes {@link #close} asynchronous
   */
  public NativeMemory(boolean shared) {
    this.shared = shared;
    arena =
        reflect(
            () -> Class.forName(ARENA).getMethod(shared ? "ofShared" : "ofConfined").invoke(null));
  }

  /** A buffer of zeros that is valid until {@link #close}. */
  public ByteBuffer allocate(int bytes) {
    Object segment =
        reflect(
            () ->
                Class.forName(ARENA).getMethod("allocate", long.class).invoke(arena, (long) bytes));
    return (ByteBuffer)
        reflect(() -> Class.forName(SEGMENT).getMethod("asByteBuffer").invoke(segment));
  }

  @Override
  public void close() {
    if (shared) {
      try {
        CLOSER.execute(this::free);
      } catch (RejectedExecutionException e) { // no thread can start now
        free();
      }
    } else {
      free();
    }
  }

  private void free() {
    reflect(() -> Class.forName(ARENA).getMethod("close").invoke(arena));
  }

  private interface Call {
    Object run() throws ReflectiveOperationException;
  }

  private static Object reflect(Call call) {
    try {
      return call.run();
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof OutOfMemoryError error) {
        throw error;
      }
      throw new IllegalStateException("failed to use native memory", e);
    }
  }
}
