package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Entries whose effect depends only on their index, so that every store gets the same. */
final class SteadyWork {
  /** A RocksDB so small that it flushes and compacts all the time. */
  static final EngineConfig TINY = new EngineConfig(1 << 20, 1 << 16, 64, 2);

  private SteadyWork() {}

  /** Everything that distinguishes two stores, except for the layout of their files. */
  record Result(long applied, long revision, long compactRevision, long sum, HashOutcome hash) {
    static Result of(MvccStore store) {
      return new Result(
          store.applied().index(),
          store.revision(),
          store.compactRevision(),
          store.contentHash(),
          store.hashAt(0));
    }
  }

  /** The results of a new store, and after each entry up to the last. */
  static List<Result> results(long last) {
    var results = new ArrayList<Result>();
    try (var model =
        MvccStore.open(TestEngines.memory(new SimulatedDisk(1)), MvccConfig.defaults())) {
      results.add(Result.of(model));
      for (long index = 1; index <= last; index++) {
        apply(model, index);
        results.add(Result.of(model));
      }
    }
    return List.copyOf(results);
  }

  static void apply(MvccStore store, long index) {
    var random = new Random(index);
    var txn = store.begin();
    for (int i = random.nextInt(4); i >= 0; i--) {
      byte[] value = new byte[random.nextInt(3_000)];
      random.nextBytes(value);
      txn.put(key(random.nextInt(300)), Bytes.wrap(value), 0);
    }
    if (index % 5 == 0) {
      txn.deleteRange(new KeyRange.Single(key(random.nextInt(300))));
    }
    txn.commit();
    if (index % 40 == 0) {
      assertThat(store.scheduleCompaction(store.revision() - 20))
          .isInstanceOf(CompactOutcome.Scheduled.class);
    }
    assertThat(store.commitBatch(new LogPosition(1, index))).isNotEmpty();
  }

  private static Bytes key(int number) {
    return Bytes.wrap("key-%03d".formatted(number).getBytes(StandardCharsets.UTF_8));
  }
}
