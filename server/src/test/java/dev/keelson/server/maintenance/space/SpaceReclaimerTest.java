package dev.keelson.server.maintenance.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.maintenance.space.SpaceReclaimer.Result;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.ReclaimPlan;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.EngineFile;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.mvcc.engine.RocksEngine;
import dev.keelson.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the size of RocksDB's files with a model of the live keys. */
@Tag("safety")
class SpaceReclaimerTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();
  private static final long MIB = 1 << 20;

  @TempDir private Path directory;
  private final ManualClock clock = new ManualClock();
  private final Map<Integer, Bytes> model = new TreeMap<>();
  private final List<Result> results = new ArrayList<>();
  private final List<Boolean> rewroteIndexes = new ArrayList<>();
  private long usableBytes = 1L << 40;
  private boolean isCorrupt;
  private long index;
  private MvccStore store;
  private LiveStore live;
  private ManualWorker worker;
  private SpaceReclaimer reclaimer;

  static LongStream seeds() {
    return Seeds.of(SpaceReclaimerTest.class, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void filesShrinkToTheLiveData(long seed) {
    var random = new Random(seed);
    for (int round = 0; round < 5; round++) {
      for (int i = random.nextInt(400); i >= 0; i--) {
        put(random.nextInt(500), 1 + random.nextInt(40_000), random);
      }
      double deleted = random.nextBoolean() ? 1 : random.nextDouble();
      List.copyOf(model.keySet()).stream()
          .filter(_ -> random.nextDouble() < deleted)
          .forEach(this::delete);
      compact();
      if (random.nextBoolean()) {
        store.flush();
        restart();
      }
      remove();
      if (random.nextInt(3) == 0) {
        restart();
      }
      if (random.nextBoolean()) {
        results.clear();
        reclaimer.defragment(results::add);
        worker.run();
        assertThat(results).containsExactly(new Result.Done());
        awaitFilesBelow(liveBytes() + MIB / 4);
      } else {
        clock.advance(MINUTE);
        worker.run();
        awaitFilesBelow(liveBytes() * 5 / 4 + 5 * MIB / 4);
      }
      assertValuesMatchModel();
    }
  }

  @Test
  void automaticRewriteSkipsALargeJournal() {
    store.putNote("journal", Bytes.wrap(random(24 << 20, new Random(0))));
    commit();
    assertThat(store.rewriteFiles(ReclaimPlan.EVERYTHING, true, Long.MAX_VALUE)).isTrue();
    commit();
    assertThat(store.rewriteFiles(ReclaimPlan.EVERYTHING, true, Long.MAX_VALUE)).isTrue();
    var journal = store.files().stream().filter(file -> file.bytes() > 20 * MIB).toList();
    fillAndDelete();
    compact();
    remove();

    worker.run();

    awaitFilesBelow(25 * MIB);
    assertThat(journal).hasSize(1).isSubsetOf(store.files());
  }

  @Test
  void automaticRewriteKeepsTheFilesWithoutGarbage() {
    var random = new Random(0);
    IntStream.range(100, 300).forEach(key -> put(key, 40_000, random));
    var cold = valuesInOneFile();
    IntStream.range(0, 100).forEach(key -> put(key, 40_000, random));
    store.flush();
    IntStream.range(0, 100).forEach(this::delete);
    put(0, 1, random);
    compact();
    remove();

    restart();

    assertThat(reclaimer.rewrites().counts()).containsOnlyOnce(1);
    awaitFilesBelow(liveBytes() + MIB / 4);
    assertThat(store.files()).contains(cold);
    assertValuesMatchModel();
  }

  @Test
  void garbageThatTheEngineHasFreedCausesNoCopy() {
    var random = new Random(0);
    IntStream.range(0, 200).forEach(key -> put(key, 40_000, random));
    IntStream.range(0, 100).forEach(this::delete);
    put(0, 1, random);
    compact();
    remove();
    var merged = valuesInOneFile();

    worker.run();

    assertThat(reclaimer.rewrites().counts()).containsOnlyOnce(1);
    assertThat(store.files()).contains(merged);
  }

  @Test
  void indexesAreRewrittenOnlyWithEnoughGarbageOfTheirOwn() {
    var random = new Random(0);
    IntStream.range(0, 500).forEach(key -> put(key, 40_000, random));
    var _ = valuesInOneFile();
    IntStream.range(500, 600).forEach(key -> put(key, 40_000, random));
    store.flush();
    IntStream.range(500, 600).forEach(this::delete);
    rewroteIndexes.clear();

    // The first 40 are too few for a rewrite of their file, and count towards the next one.
    for (int end : new int[] {40, 90, 180}) {
      IntStream.range(0, end).filter(model::containsKey).forEach(this::delete);
      put(600, 1, random);
      compact();
      remove();
      clock.advance(MINUTE);
      worker.run();
    }

    assertThat(rewroteIndexes).containsExactly(true, false, true);
  }

  private KvEngine recording(KvEngine engine) {
    return Reflection.newProxy(
        KvEngine.class,
        (_, method, arguments) -> {
          if (method.getName().equals("rewriteFiles")) {
            rewroteIndexes.add((Boolean) arguments[1]);
          }
          return method.invoke(engine, arguments);
        });
  }

  private EngineFile valuesInOneFile() {
    assertThat(store.rewriteFiles(ReclaimPlan.EVERYTHING, true, Long.MAX_VALUE)).isTrue();
    return Collections.max(store.files(), Comparator.comparingLong(EngineFile::bytes));
  }

  @Test
  void defragmentationWaitsForTheCompactionBeforeIt() {
    fillAndDelete();
    compact();

    reclaimer.defragment(results::add);
    worker.run();
    assertThat(results).isEmpty();
    assertThat(reclaimer.rewrites().counts()).containsOnly(0);

    remove();
    worker.run();
    assertThat(reclaimer.rewrites().counts()).containsOnlyOnce(1);
    assertThat(results).containsExactly(new Result.Done());
    assertThat(fileBytes()).isLessThan(MIB / 4);
  }

  @Test
  void corruptStoreIsNotRewritten() {
    fillAndDelete();
    compact();
    reclaimer.defragment(results::add);
    worker.run(); // waits for the removal

    isCorrupt = true;
    reclaimer.defragment(results::add);
    worker.run();
    assertThat(results).hasSize(2).allMatch(result -> result instanceof Result.Refused);
    assertThat(results.getLast().toString()).contains("keelson doctor");

    remove();
    clock.advance(MINUTE);
    worker.run();
    assertThat(reclaimer.rewrites().counts()).containsOnly(0);
  }

  @Test
  void spaceThatAnOpenViewReadsIsFreedWhenItCloses() {
    fillAndDelete();
    try (var _ = store.openView()) {
      compact();
      remove();
      worker.run();
      assertThat(fileBytes()).isGreaterThan(MIB);
    }

    clock.advance(MINUTE);
    worker.run();
    awaitFilesBelow(MIB / 4);
  }

  @Test
  void oldViewDoesNotKeepDataThatWasWrittenAfterIt() {
    try (var _ = store.openView()) {
      fillAndDelete();
      compact();
      remove();
      worker.run();

      awaitFilesBelow(MIB / 4);
    }
  }

  @Test
  void spaceThatDefragmentationLeftForAViewIsFreedLater() {
    fillAndDelete();
    try (var _ = store.openView()) {
      compact();
      remove();
      reclaimer.defragment(results::add);
      worker.run();
      assertThat(results).containsExactly(new Result.Done());
    }

    clock.advance(MINUTE);
    worker.run();
    awaitFilesBelow(MIB / 4);
  }

  @Test
  void compressibleValuesTakeLessSpaceAndAreFreedAfterARestart() {
    var random = new Random(0);
    for (int key = 0; key < 400; key++) {
      byte[] value = new byte[40_000];
      System.arraycopy(random(10_000, random), 0, value, 0, 10_000);
      put(key, value);
    }
    store.flush();
    assertThat(fileBytes()).isLessThan(liveBytes() / 2);
    IntStream.range(0, 200).forEach(this::delete);
    put(0, 1, random);
    compact();
    remove();

    restart();

    awaitFilesBelow(liveBytes() * 3 / 10);
    assertValuesMatchModel();
  }

  @Test
  void defragmentationIsRefusedIfItCouldFillTheDisk() {
    put(1, 3_000_000, new Random(0));
    usableBytes = 9 * MIB;

    reclaimer.defragment(results::add);
    worker.run();

    assertThat(results)
        .containsExactly(
            new Result.Refused(
                "not enough disk space to defragment: 9 MiB are free, 11 MiB are needed"));
  }

  @Test
  void cancelledRewriteLeavesTheStoreUsable() {
    fillAndDelete();
    compact();
    remove();
    store.cancelRewrites();

    assertThat(store.rewriteFiles(ReclaimPlan.EVERYTHING, true, Long.MAX_VALUE)).isFalse();

    store.requireSound();
    put(1, 10, new Random(0));
    store.flush();
    assertValuesMatchModel();
  }

  private void fillAndDelete() {
    var random = new Random(0);
    for (int key = 0; key < 100; key++) {
      put(key, 40_000, random);
    }
    store.flush();
    List.copyOf(model.keySet()).forEach(this::delete);
    put(0, 1, random);
  }

  private void put(int key, int size, Random random) {
    put(key, random(size, random));
  }

  private static byte[] random(int size, Random random) {
    byte[] value = new byte[size];
    random.nextBytes(value);
    return value;
  }

  private void put(int key, byte[] value) {
    model.put(key, Bytes.wrap(value));
    var txn = store.begin();
    txn.put(name(key), Bytes.wrap(value), 0);
    txn.commit();
    commit();
  }

  private void delete(int key) {
    model.remove(key);
    var txn = store.begin();
    txn.deleteRange(new KeyRange.Single(name(key)));
    txn.commit();
    commit();
  }

  private void compact() {
    store.scheduleCompaction(store.revision());
    commit();
  }

  private void remove() {
    while (store.compactor().step()) {}
  }

  private void commit() {
    store.commitBatch(new LogPosition(1, ++index));
  }

  private void assertValuesMatchModel() {
    var found = new ArrayList<Bytes>();
    try (var view = store.openView()) {
      view.walk(new KeyRange.From(Bytes.EMPTY), true, kv -> found.add(kv.value()));
    }
    assertThat(found.equals(List.copyOf(model.values()))).as("values equal the model").isTrue();
  }

  private static Bytes name(int key) {
    return Bytes.wrap("key-%03d".formatted(key).getBytes(StandardCharsets.UTF_8));
  }

  /** While RocksDB merges files in the background, its input and output both exist. */
  private void awaitFilesBelow(long bytes) {
    await().pollDelay(Duration.ZERO).untilAsserted(() -> assertThat(fileBytes()).isLessThan(bytes));
  }

  private long liveBytes() {
    return model.values().stream().mapToLong(Bytes::length).sum();
  }

  private long fileBytes() {
    return Arrays.stream(directory.resolve("kv").toFile().listFiles())
        .filter(file -> file.getName().endsWith(".sst"))
        .mapToLong(file -> file.length())
        .sum();
  }

  private void restart() {
    close();
    open();
  }

  @BeforeEach
  void open() {
    store =
        MvccStore.open(
            recording(RocksEngine.open(directory.resolve("kv"), EngineConfig.small())),
            MvccConfig.defaults());
    var member = new Member(1, "m1", List.of("http://m1"), List.of(), false);
    var members = MemberRegister.create(store, new MemberTable(7, List.of(member)));
    live = new LiveStore(store, members, _ -> new ManualWorker(), SpaceReclaimerTest::rethrow);
    reclaimer =
        new SpaceReclaimer(
            live,
            () -> List.of(new DiskSpace.Volume(1L << 40, usableBytes)),
            _ -> {},
            () -> isCorrupt,
            clock);
    worker = new ManualWorker();
    reclaimer.start(worker, SpaceReclaimerTest::rethrow);
    worker.run();
  }

  @AfterEach
  void close() {
    reclaimer.close();
    live.close();
  }

  private static void rethrow(Throwable cause) {
    throw new AssertionError(cause);
  }
}
