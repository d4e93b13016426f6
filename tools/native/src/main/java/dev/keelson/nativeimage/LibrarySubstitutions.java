package dev.keelson.nativeimage;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces slow paths in libraries. Netty calls newer JDK methods through method handles, and a
 * native program interprets a handle that is created at run time.
 */
@SuppressWarnings("unused") // the builder reads these classes
final class LibrarySubstitutions {
  private LibrarySubstitutions() {}

  @TargetClass(className = "io.netty.util.internal.PlatformDependent0")
  static final class PlatformDependent {
    @Substitute
    static boolean isVirtualThread(@Nullable Thread thread) {
      return thread != null && thread.isVirtual();
    }

    @Substitute
    static boolean hasOffsetSliceMethod() {
      return true;
    }

    @Substitute
    static ByteBuffer offsetSlice(ByteBuffer buffer, int index, int length) {
      return buffer.slice(index, length);
    }

    @Substitute
    static boolean hasAbsolutePutBufferMethod() {
      return true;
    }

    @Substitute
    static boolean hasAbsolutePutArrayMethod() {
      return true;
    }

    @Substitute
    static ByteBuffer absolutePut(ByteBuffer to, int at, ByteBuffer from, int offset, int length) {
      return to.put(at, from, offset, length);
    }

    @Substitute
    static ByteBuffer absolutePut(ByteBuffer to, int at, byte[] from, int offset, int length) {
      return to.put(at, from, offset, length);
    }
  }

  @TargetClass(className = "io.netty.util.concurrent.ConcurrentSkipListIntObjMultimap")
  static final class SkipList {
    @Substitute
    static void acquireFence() {
      VarHandle.acquireFence();
    }
  }

  /** RocksDB would run a shell, ldd and grep. The native program always uses glibc. */
  @TargetClass(className = "org.rocksdb.util.Environment")
  static final class RocksEnvironment {
    @Substitute
    static boolean initIsMuslLibc() {
      return false;
    }
  }
}
