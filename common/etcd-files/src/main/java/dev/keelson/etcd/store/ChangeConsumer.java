package dev.keelson.etcd.store;

import java.io.IOException;

/** Takes changes, the oldest first. */
@FunctionalInterface
public interface ChangeConsumer {
  void change(StoredChange change) throws IOException;
}
