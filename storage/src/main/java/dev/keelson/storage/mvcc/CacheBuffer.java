package dev.keelson.storage.mvcc;

import dev.keelson.storage.mvcc.engine.NativeMemory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Memory of the {@link LatestCache}, in the heap or outside it. */
record CacheBuffer(ByteBuffer bytes, @Nullable NativeMemory owner) {
  /** A buffer of zeros. */
  static CacheBuffer allocate(int size, boolean offHeap) {
    var owner = offHeap ? new NativeMemory(true) : null;
    var bytes = owner == null ? ByteBuffer.allocate(size) : owner.allocate(size);
    return new CacheBuffer(bytes.order(ByteOrder.nativeOrder()), owner);
  }

  /** No thread may use the buffer afterwards. */
  void free() {
    if (owner != null) {
      owner.close();
    }
  }
}
