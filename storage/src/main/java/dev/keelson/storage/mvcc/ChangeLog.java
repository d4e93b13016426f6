package dev.keelson.storage.mvcc;

import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.Optional;

/**
 * An iterator over changes in revision order, with one value in memory at a time. Not thread-safe;
 * closed before its view.
 */
public final class ChangeLog implements AutoCloseable {
  private final EngineIterator entries;

  ChangeLog(EngineReader reader, long from, long to) {
    this(reader, new Revision(from, 0), to);
  }

  ChangeLog(EngineReader reader, Revision from, long to) {
    long first = Math.max(from.main(), 0);
    long end = Math.max(first, to == Long.MAX_VALUE ? to : to + 1);
    byte[] start = KeyCodec.changeKey(first, Math.toIntExact(from.sub()));
    this.entries = reader.scan(Family.CHANGES, start, KeyCodec.changeKey(end, 0));
  }

  /** The next change; empty at the end. */
  public Optional<Change> next() {
    return advance() ? Optional.of(change()) : Optional.empty();
  }

  /** Moves to the next change without loading its value; false at the end. */
  public boolean advance() {
    return entries.next();
  }

  /** The main revision of the current change. */
  public long main() {
    return KeyCodec.changeMain(entries.key());
  }

  /** Loads the current change. */
  public Change change() {
    return decode(entries.key(), entries.value());
  }

  static Change decode(byte[] entry, byte[] stored) {
    var revision = new Revision(KeyCodec.changeMain(entry), KeyCodec.changeSub(entry));
    var kv = ChangeCodec.keyValue(stored);
    return ChangeCodec.isDelete(stored)
        ? new Change.Delete(revision, kv.key())
        : new Change.Put(revision, kv);
  }

  @Override
  public void close() {
    entries.close();
  }
}
