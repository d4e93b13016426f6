package dev.keelson.storage.mvcc.engine;

/**
 * The engine's background work.
 *
 * @param pendingCompactionBytes that are to be rewritten
 * @param delayedBytesPerSecond the rate to which writes are throttled now; 0 if they are not
 */
public record EngineWork(
    long tableFiles,
    long pendingCompactionBytes,
    long runningCompactions,
    long runningFlushes,
    long delayedBytesPerSecond) {}
