package dev.keelson.server.replication.replica;

import dev.keelson.raft.Entry;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.UnreadableEntries;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;

/** The WAL as Raft reads it. A leader survives an unreadable entry that only a follower needs. */
public record ReportingLog(LogReader wal, Consumer<Throwable> failed) implements LogReader {
  @Override
  public long firstIndex() {
    return wal.firstIndex();
  }

  @Override
  public long lastIndex() {
    return wal.lastIndex();
  }

  @Override
  public long termAt(long index) {
    return wal.termAt(index);
  }

  @Override
  public List<Entry> read(long from, long to, long maxBytes) {
    try {
      return wal.read(from, to, maxBytes);
    } catch (UncheckedIOException e) {
      failed.accept(e);
      throw new UnreadableEntries(e);
    }
  }
}
