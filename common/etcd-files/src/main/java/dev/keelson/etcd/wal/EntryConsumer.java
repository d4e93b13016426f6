package dev.keelson.etcd.wal;

import java.io.IOException;

/** Takes the entries of a log in the order of their indexes. */
@FunctionalInterface
public interface EntryConsumer {
  void entry(LogEntry entry) throws IOException;
}
