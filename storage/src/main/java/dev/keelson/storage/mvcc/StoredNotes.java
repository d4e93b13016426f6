package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Reads the committed records of {@link MvccStore#putNote}. */
public final class StoredNotes {
  private final EngineReader reader;

  StoredNotes(EngineReader reader) {
    this.reader = reader;
  }

  public Optional<Bytes> get(String name) {
    return reader.get(Family.META, MetaKeys.note(name).toArray()).map(Bytes::wrap);
  }

  /** Visits the notes with {@code from <= name < to} in order, until the visitor returns false. */
  public void forEach(String from, String to, BiPredicate<String, Bytes> visitor) {
    if (from.compareTo(to) >= 0) {
      return;
    }
    try (var entries =
        reader.iterate(Family.META, MetaKeys.note(from).toArray(), MetaKeys.note(to).toArray())) {
      boolean wanted = true;
      while (wanted && entries.next()) {
        wanted = visitor.test(MetaKeys.noteName(entries.key()), Bytes.wrap(entries.value()));
      }
    }
  }
}
