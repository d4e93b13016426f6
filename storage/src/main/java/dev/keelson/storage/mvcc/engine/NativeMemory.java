package dev.keelson.storage.mvcc.engine;

import java.nio.ByteBuffer;

/**
 * Direct buffers for one thread that are freed on {@link #close}, without a garbage collection.
 *
 * <p>{@code java.lang.foreign} is a preview API in Java 21. The methods used here are the same in
 * all later versions, and calling them by reflection does not need {@code --enable-preview}.
 */
final class NativeMemory implements AutoCloseable {
  private static final String ARENA = "java.lang.foreign.Arena";
  private static final String SEGMENT = "java.lang.foreign.MemorySegment";

  private final Object arena =
      reflect(() -> Class.forName(ARENA).getMethod("ofConfined").invoke(null));

  /** Consumes the remaining bytes, and returns a copy that is valid until {@link #close}. */
  ByteBuffer copy(ByteBuffer bytes) {
    long size = bytes.remaining();
    Object segment =
        reflect(() -> Class.forName(ARENA).getMethod("allocate", long.class).invoke(arena, size));
    var buffer =
        (ByteBuffer)
            reflect(() -> Class.forName(SEGMENT).getMethod("asByteBuffer").invoke(segment));
    return buffer.put(bytes).flip();
  }

  @Override
  public void close() {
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
