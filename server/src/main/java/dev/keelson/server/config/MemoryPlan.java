package dev.keelson.server.config;

import dev.keelson.machine.limits.ProcessLimits;
import dev.keelson.server.support.LargeValueTurn;
import java.util.OptionalLong;

/**
 * Sizes the value cache by the memory that the rest of a member leaves (ADR 35).
 *
 * @param availableBytes the limit of the machine or container, if it is known
 * @param heapBytes the heap of one member
 * @param members how many share the available memory
 */
public record MemoryPlan(OptionalLong availableBytes, long heapBytes, int members) {
  /** {@code keelson up} sets this variable to the number of its members. */
  public static final String MEMBERS_VARIABLE = "KEELSON_LOCAL_MEMBERS";

  private static final long SMALL_MEMBER_BYTES = 1L << 30;
  private static final long MIN_HEADROOM_BYTES = 128L << 20;

  /** For a member that has this part of the heap of this process. */
  public static MemoryPlan ofThisProcess(long heapBytes) {
    String text = System.getenv().getOrDefault(MEMBERS_VARIABLE, "");
    int processes = text.matches("[1-9][0-9]?") ? Integer.parseInt(text) : 1;
    int inProcess = Math.clamp(Runtime.getRuntime().maxMemory() / heapBytes, 1, 100);
    return new MemoryPlan(
        ProcessLimits.ofThisProcess().memoryBytes(), heapBytes, processes * inProcess);
  }

  /** The memory for a value cache outside the heap; 0 if there is none. */
  public long cacheBytes(ServerConfig config) {
    var resources = config.resources();
    boolean isExplicit = resources.totalBytes() > 0;
    long total =
        isExplicit
            ? Math.min(resources.totalBytes(), availableBytes.orElse(Long.MAX_VALUE))
            : availableBytes.orElse(0) / members;
    if (total <= SMALL_MEMBER_BYTES) {
      return 0;
    }
    long bytes = total - reservedBytes(config);
    if (!isExplicit) {
      bytes =
          Math.min(
              bytes, total / 4 - Math.max(resources.blockCacheBytes(), resources.memtableBytes()));
    }
    // Java 21 would charge the cache to the direct memory, which connections need.
    return Runtime.version().feature() > 21 ? Math.max(bytes, 0) : 0;
  }

  /** A value of {@code --memory-bytes} that leaves at least this much for the value cache. */
  public long totalBytesFor(long cacheBytes, ServerConfig config) {
    return Math.max(SMALL_MEMBER_BYTES, reservedBytes(config)) + cacheBytes;
  }

  /** Everything but the value cache. See docs/operate/sizing.md. */
  private long reservedBytes(ServerConfig config) {
    long request = config.limits().maxRequestBytes();
    long copies = request > LargeValueTurn.VERY_LARGE_BYTES ? heapBytes / 2 + 10 * request : 0;
    return config.resources().memoryBytes(heapBytes)
        + Math.max(MIN_HEADROOM_BYTES, heapBytes / 8)
        + copies;
  }
}
