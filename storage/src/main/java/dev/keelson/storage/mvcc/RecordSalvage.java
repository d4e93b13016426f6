package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.TableFiles;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/**
 * Reads the records of a corrupt store that are stored only once: the state record, leases and the
 * server's data. Where the current record is unreadable, it takes the newest readable one.
 *
 * @param source fails instead of returning an outdated record
 */
public record RecordSalvage(TableFiles files, EngineReader source) {
  /** The last applied entry; empty if the current state record is unreadable. */
  public Optional<LogPosition> applied() {
    return currentState().map(state -> StoreState.decode(state).applied());
  }

  /** The last applied entry of any state record in the files, current or not. */
  public LogPosition newestApplied() {
    return StoreState.decode(newestState()).applied();
  }

  Optional<byte[]> currentState() {
    try {
      return source
          .get(Family.META, MetaKeys.STATE.toArray())
          .or(() -> Optional.of(StoreState.FRESH.encode()));
    } catch (EngineException e) {
      return Optional.empty();
    }
  }

  byte[] newestState() {
    var newest = new AtomicReference<>(StoreState.FRESH.encode());
    files.forEach(
        Family.META,
        MetaKeys.STATE.toArray(),
        ScanBounds.after(MetaKeys.STATE).toArray(),
        (key, state) -> newest.updateAndGet(old -> indexOf(state) < indexOf(old) ? old : state));
    return newest.get();
  }

  private static long indexOf(byte[] state) {
    return StoreState.decode(state).applied().index();
  }

  /** Copies the records in {@code [from, to)}, and returns whether all of them are current. */
  boolean copy(Family family, byte[] from, byte[] to, BufferedWrites target) {
    BiConsumer<byte[], byte[]> copy = (key, value) -> target.put(family, key, value);
    try (var records = source.scan(family, from, to)) {
      while (records.next()) {
        copy.accept(records.key(), records.value());
      }
      return true;
    } catch (EngineException e) {
      IndexSalvage.requireDamage(e);
    }
    files.forEach(
        family,
        from,
        to,
        (key, value) -> currentOr(family, key, value).ifPresent(found -> copy.accept(key, found)));
    return false;
  }

  /** Copies a note of the server's. */
  void copyNote(String name, BufferedWrites target) {
    Bytes key = MetaKeys.note(name);
    var unused = copy(Family.META, key.toArray(), ScanBounds.after(key).toArray(), target);
  }

  private Optional<byte[]> currentOr(Family family, byte[] key, byte[] readable) {
    try {
      return source.get(family, key);
    } catch (EngineException e) {
      return Optional.of(readable);
    }
  }
}
