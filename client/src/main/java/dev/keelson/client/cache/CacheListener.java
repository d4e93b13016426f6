package dev.keelson.client.cache;

import dev.keelson.client.KeyValue;

/**
 * Receives the changes to a {@link Cache} after they become visible in the cache. Methods are
 * called one at a time and in revision order, starting with all initially loaded keys. A listener
 * may block, but doing so delays cache updates.
 *
 * @param <V> the type of the values
 */
public interface CacheListener<V> {
  /** Called when a key is added. */
  default void added(KeyValue key, V value) {}

  /** Called when a key is updated. */
  default void changed(KeyValue key, V before, V value) {}

  /**
   * Called when a key is removed.
   *
   * @param last the last key-value pair that the cache contained
   * @param revision the revision of the deletion or, if that history was compacted, a later
   *     revision at which the key was absent
   */
  default void removed(KeyValue last, V before, long revision) {}

  /**
   * Called when all changes up to the given revision have been delivered. Together, the delivered
   * changes describe the range at that revision. Between two calls of this method, a listener may
   * have seen only part of a revision.
   */
  default void complete(long revision) {}

  /** Called when a value cannot be decoded. The cache treats the key as absent. */
  default void unreadable(KeyValue key, RuntimeException failure) {}

  /**
   * Called when the cache stops receiving updates, for example because access was denied. Its
   * contents become stale. After an error from the cluster, the cache keeps trying to load its
   * range again.
   */
  default void failed(RuntimeException failure) {}
}
