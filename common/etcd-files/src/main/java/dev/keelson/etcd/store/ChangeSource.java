package dev.keelson.etcd.store;

import java.io.IOException;

/** The history of a store's keys, which can be told more than once. */
@FunctionalInterface
public interface ChangeSource {
  /** Tells all changes that compactions have left, the oldest first. */
  void changes(ChangeConsumer consumer) throws IOException;
}
