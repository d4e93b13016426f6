package dev.keelson.storage.mvcc.engine;

/**
 * Writes to an engine that nothing else uses. The keys of {@link Family#CHANGES} must ascend, above
 * those that the engine has, and none may be deleted. They may be missing until {@link #finish},
 * also after a crash, so the caller must then discard the engine. Used by one thread.
 */
public interface BulkLoad extends AutoCloseable {
  /** As {@link KvEngine#write}. */
  void write(EngineBatch batch);

  /** Makes all values visible. */
  default void finish() {}

  @Override
  default void close() {}
}
