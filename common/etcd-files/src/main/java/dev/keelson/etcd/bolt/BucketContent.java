package dev.keelson.etcd.bolt;

import java.io.IOException;

/**
 * A bucket to write. Its items are told twice, to measure and to write: both times the same, in the
 * ascending order of their keys' unsigned bytes.
 */
public interface BucketContent {
  String name();

  void forEach(ItemConsumer items) throws IOException;

  /** Tells the sizes alone, for a source that need not load its values to know them. */
  default void forEachSize(SizeConsumer sizes) throws IOException {
    forEach((key, value) -> sizes.item(key.length, value.length));
  }
}
