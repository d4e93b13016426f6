package dev.keelson.storage.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.RocksEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Steps among RocksDB's tombstones, which an ordinary seek would cross all at once. */
@Tag("full")
class KeyCursorTest {
  private static final int MANY = 13_000;
  private static final int MIN_STOPS = MANY / 4_100;

  private MvccStore store;
  private long index;

  /** The keys found, and the steps that found none. */
  private record Walk(List<String> keys, int stops) {}

  @BeforeEach
  void open(@TempDir Path directory) {
    store = MvccStore.open(RocksEngine.open(directory, TestEngines.LARGE), MvccConfig.defaults());
    put("a");
    put("z");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(UTF_8));
  }

  private void put(String key) {
    var txn = store.begin();
    txn.put(bytes(key), Bytes.EMPTY, 0);
    txn.commit();
  }

  private void deleteTheMiddle() {
    var txn = store.begin();
    txn.deleteRange(new KeyRange.HalfOpen(bytes("m"), bytes("n")));
    txn.commit();
    put("z");
    commit();
  }

  private void commit() {
    store.commitBatch(new LogPosition(1, ++index));
  }

  private void compact() {
    store.scheduleCompaction(store.revision());
    commit();
    boolean more = true;
    while (more) {
      more = store.compactor().step();
    }
  }

  /** Makes each step with a new cursor, as calls with the smallest budget do. */
  private static Walk walk(ReadView view, boolean inHistory) {
    var keys = new ArrayList<String>();
    var position = Bytes.EMPTY;
    for (int steps = 1; steps < 100; steps++) {
      try (var cursor =
          view.content().browser().keys(List.of(KeyInterval.ALL), view.revision(), inHistory)) {
        cursor.skipTo(position);
        cursor.step().ifPresent(found -> keys.add(new String(found.key().toArray(), UTF_8)));
        position = cursor.position();
        if (cursor.isDone()) {
          return new Walk(keys, steps - keys.size() - 1);
        }
      }
    }
    throw new AssertionError("the cursor does not advance from " + position);
  }

  private Walk walk(boolean inHistory) {
    try (var view = store.openView()) {
      return walk(view, inHistory);
    }
  }

  @Test
  void stepsStopAmongDeletedKeysAndMissNoLiveKey() {
    for (int i = 0; i < MANY; i++) {
      put("m" + (100_000 + i));
    }
    commit();
    // An older view keeps RocksDB from dropping the tombstones.
    try (var _ = store.openView()) {
      deleteTheMiddle();
      put("m106000x");
      commit();
      var inMemory = walk(false);
      compact();

      assertThat(List.of(inMemory, walk(false), walk(true)))
          .allSatisfy(
              walk -> {
                assertThat(walk.keys()).containsExactly("a", "m106000x", "z");
                assertThat(walk.stops()).isGreaterThanOrEqualTo(MIN_STOPS);
              });
    }
  }

  @Test
  void stepsPassTheRemovedVersionsOfOneKey() {
    for (int i = 0; i < MANY; i++) {
      put("m");
    }
    commit();
    try (var _ = store.openView()) {
      deleteTheMiddle();
      compact();

      assertThat(walk(true).keys()).containsExactly("a", "z");
      assertThat(walk(false).keys()).containsExactly("a", "z");
      try (var view = store.openView()) {
        var newest = new Revision(view.revision(), 0);
        assertThat(view.content().browser().versions(bytes("m"), newest, 10)).isEmpty();
      }
    }
  }

  @Test
  void stepsStopAmongKeysThatAreNewerThanTheView() {
    commit();
    try (var view = store.openView()) {
      for (int i = 0; i < MANY; i++) {
        put("m" + i);
        put("z");
      }
      commit();

      for (var walk : List.of(walk(view, false), walk(view, true))) {
        assertThat(walk.keys()).containsExactly("a", "z");
        assertThat(walk.stops()).isGreaterThanOrEqualTo(MIN_STOPS);
      }
    }
  }
}
