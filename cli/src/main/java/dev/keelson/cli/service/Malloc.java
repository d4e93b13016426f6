package dev.keelson.cli.service;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.keelson.machine.limits.ProcessLimits;
import java.lang.foreign.Linker;

/** Configures glibc's allocator for the memory limit of this process. */
public final class Malloc {
  private static final int M_MMAP_THRESHOLD = -3;

  /** Below the size of a memtable's blocks. */
  private static final int LARGE_BLOCK_BYTES = 512 << 10;

  private static final long AMPLE_MEMORY_BYTES = 2L << 30;

  private Malloc() {}

  /**
   * By default, each arena keeps the large blocks that responses and memtables have freed, which
   * adds up to about 100 MiB under load. Unmapping them costs page faults, so only a member with
   * little memory does it.
   */
  public static void fitToMemoryLimit() {
    if (ProcessLimits.ofThisProcess().memoryBytes().orElse(Long.MAX_VALUE) < AMPLE_MEMORY_BYTES) {
      setOption(M_MMAP_THRESHOLD, LARGE_BLOCK_BYTES);
    }
  }

  @SuppressWarnings("IllegalCatch") // a method handle declares it
  private static void setOption(int option, int value) {
    if (Linker.nativeLinker().defaultLookup().find("mallopt").isEmpty()) {
      return; // musl always unmaps large blocks
    }
    try {
      var _ =
          (int)
              NotifySocket.function("mallopt", JAVA_INT, JAVA_INT, JAVA_INT)
                  .invokeExact(option, value);
    } catch (Throwable e) {
      throw new IllegalStateException("unexpected failure of a native call", e);
    }
  }
}
