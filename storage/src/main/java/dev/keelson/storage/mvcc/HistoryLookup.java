package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds single versions in the history. Reuses its iterator, which costs more than a seek. */
final class HistoryLookup implements AutoCloseable {
  private final EngineReader reader;
  private @Nullable EngineIterator history;

  HistoryLookup(EngineReader reader) {
    this.reader = reader;
  }

  /** The version that is visible at a revision that is not compacted. */
  Optional<VersionHead> at(Bytes key, long revision) {
    if (history == null) {
      history = reader.iterate(Family.HISTORY, new byte[0], new byte[0]);
    }
    byte[] wanted = KeyCodec.historySeek(KeyCodec.historyKey(key, 0, 0), revision);
    if (!history.seek(wanted) || !KeyCodec.isSameKey(history.key(), wanted)) {
      return Optional.empty();
    }
    byte[] stored = history.value();
    return stored.length == 0 ? Optional.empty() : Optional.of(VersionHead.decode(stored));
  }

  @Override
  public void close() {
    if (history != null) {
      history.close();
    }
  }
}
