package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.util.Optional;

/**
 * Removes the changes that a crash left spilled but not committed (ADR 16). These are exactly the
 * changes above the revision in the state record. Each is removed in the same write that restores
 * its key from history, and the record is reset last, so a rollback can itself be interrupted.
 */
final class Rollback {
  private static final byte[] EMPTY = new byte[0];

  private final KvEngine engine;
  private final long revision;
  private final long stepBytes;
  private final EngineBatch records = new EngineBatch();

  private Rollback(KvEngine engine, long revision, long stepBytes) {
    this.engine = engine;
    this.revision = revision;
    this.stepBytes = stepBytes;
  }

  static void run(KvEngine engine, StoreState committed, long stepBytes) {
    var rollback = new Rollback(engine, committed.revision(), stepBytes);
    var next = Optional.of(KeyCodec.changeKey(committed.revision() + 1, 0));
    while (next.isPresent()) {
      next = rollback.undoFrom(next.get());
      if (next.isEmpty()) {
        rollback.records.put(Family.META, MetaKeys.STATE.toArray(), committed.encode());
      }
      engine.write(rollback.records);
      rollback.records.clear();
    }
  }

  /** Prepares one write. Returns the first change that it does not cover. */
  private Optional<byte[]> undoFrom(byte[] first) {
    try (var changes = engine.scan(Family.CHANGES, first, EMPTY);
        var history = engine.iterate(Family.HISTORY, EMPTY, EMPTY)) {
      while (changes.next()) {
        if (!records.isEmpty() && records.sizeBytes() >= stepBytes) {
          return Optional.of(changes.key());
        }
        undo(changes.key(), ChangeCodec.keyValue(changes.value()), history);
      }
      return Optional.empty();
    }
  }

  private void undo(byte[] change, KeyValue kv, EngineIterator history) {
    byte[] version =
        KeyCodec.historyKey(kv.key(), KeyCodec.changeMain(change), KeyCodec.changeSub(change));
    records.delete(Family.CHANGES, change);
    records.delete(Family.HISTORY, version);
    if (kv.lease() != 0) {
      records.delete(Family.LEASES, LeaseCodec.attachmentKey(kv.lease(), kv.key()));
    }
    // Compaction never removes the version that is visible at the committed revision.
    boolean found =
        history.seek(KeyCodec.historySeek(version, revision))
            && KeyCodec.isSameKey(history.key(), version);
    restore(kv.key(), found ? history.value() : EMPTY);
  }

  /**
   * @param head as in HISTORY; empty if the key did not exist
   */
  private void restore(Bytes key, byte[] head) {
    if (head.length == 0) {
      records.delete(Family.LATEST, key.toArray());
      return;
    }
    records.put(Family.LATEST, key.toArray(), head);
    long lease = VersionHead.decode(head).lease();
    if (lease != 0) {
      records.put(Family.LEASES, LeaseCodec.attachmentKey(lease, key), EMPTY);
    }
  }
}
