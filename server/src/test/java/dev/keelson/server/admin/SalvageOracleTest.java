package dev.keelson.server.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.server.Machine;
import dev.keelson.server.admin.RandomDirectory.Shape;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.model.StoreImage;
import dev.keelson.server.state.apply.AuthRegister;
import dev.keelson.storage.mvcc.KeyLosses;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Damages real data directories, salvages and restores them, and compares them with a model. */
@Tag("safety")
@Timeout(300)
class SalvageOracleTest {
  private static final String TABLES = ".*\\.sst";
  private static final String SEGMENTS = ".*\\.wal";
  private static final List<String> TARGETS =
      List.of(TABLES, TABLES, TABLES, TABLES, SEGMENTS, "MANIFEST-.*", "CURRENT|MEMBER");

  @TempDir private Path folder;
  private final List<String> damage = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // set for each seed
  private StorageEnvironment tools;

  @SuppressWarnings("NullAway.Init") // set for each seed
  private Random random;

  @SuppressWarnings("NullAway.Init") // set for each seed
  private RandomDirectory model;

  /** The list of a salvage. */
  private static final class Listed implements KeyLosses.Visitor {
    final Set<Bytes> lost = new HashSet<>();
    final List<KeyRange> doubted = new ArrayList<>();

    @Override
    public void lost(Bytes key) {
      lost.add(key);
    }

    @Override
    public void outdated(Bytes key) {
      doubted.add(new KeyRange.Single(key));
    }

    @Override
    public void range(Bytes from, Bytes to) {
      doubted.add(to.isEmpty() ? new KeyRange.From(from) : new KeyRange.HalfOpen(from, to));
    }

    boolean doubts(Bytes key) {
      return doubted.stream().anyMatch(range -> range.contains(key));
    }
  }

  /**
   * @param survivors the share of the keys that are restored, and not listed
   */
  private record Outcome(boolean isComplete, double survivors) {}

  @FunctionalInterface
  private interface Fault {
    void apply() throws IOException;
  }

  static LongStream seeds() {
    return Seeds.of(SalvageOracleTest.class, 1, 20);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyDifferenceIsListed(long seed) throws Exception {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    write(new Shape(random.nextInt(3) == 0, random.nextInt(5) > 0, random.nextBoolean()));
    for (int run = 0; run < 10; run++) {
      var _ =
          salvage(
              () -> {
                for (int faults = random.nextInt(1, 7); faults > 0; faults--) {
                  damageAny();
                }
              });
    }
  }

  /** RocksDB alone would return the versions in the older tables. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void lossOfTheNewestTablesIsListed(long seed) throws Exception {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    write(new Shape(false, true, true));
    var _ =
        salvage(
            () -> {
              for (String family : List.of("latest", "history", "changes")) {
                Files.delete(tablesOf(family).getLast());
              }
            });
  }

  /** The keys are then those of an earlier flush than the only readable state record. */
  @Test
  void manifestWithoutItsEndDoesNotPassOffOlderKeys() throws Exception {
    random = new Random(2);
    write(new Shape(false, true, true));
    for (int lostBytes : new int[] {1, 2_000}) {
      var _ =
          salvage(
              () -> {
                Path manifest = files("MANIFEST-.*").getLast();
                byte[] bytes = Files.readAllBytes(manifest);
                Files.write(manifest, Arrays.copyOf(bytes, bytes.length - lostBytes));
                var states = tablesOf("default");
                deleteAll(states.subList(0, states.size() - 1)); // as a later compaction does
              });
    }
  }

  @Test
  void keysSurviveTheLossOfTheWalAndOfAllStateRecords() throws Exception {
    random = new Random(1);
    write(new Shape(false, true, true));

    var _ =
        salvage(
            () -> {
              deleteAll(files(SEGMENTS));
              deleteAll(tablesOf("default"));
            });

    assertThat(StoreImage.of(folder.resolve("run/salvaged.db")).keys()).hasSize(model.keys.size());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void harmlessDamageLosesNothingAndOneBitLosesLittle(long seed) throws Exception {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    boolean isFlushed = random.nextBoolean();
    write(new Shape(false, true, isFlushed));
    List<Fault> harmless =
        List.of(
            () -> flip(isFlushed ? pick(files(SEGMENTS)) : files("SYNCED").getFirst()),
            () -> {
              deleteAll(tablesOf("latest"));
              flip(files("MEMBER").getFirst());
            },
            () -> {
              flip(pick(tablesOf("history")));
              flip(pick(files("CURRENT")));
            });
    for (var fault : harmless) {
      assertThat(salvage(fault)).as("%s", damage).isEqualTo(new Outcome(true, 1));
    }
    var survivors = new double[5];
    for (int run = 0; run < survivors.length; run++) {
      survivors[run] = salvage(() -> flip(byteWeighted(files(TABLES)))).survivors;
    }
    Arrays.sort(survivors);
    System.out.println("Survivors of one bit: " + Arrays.toString(survivors));
    assertThat(survivors[survivors.length / 2]).as("the median").isGreaterThan(0.8);
  }

  private void write(Shape shape) throws Exception {
    tools = Machine.own(ServerConfig.of("--data-dir=" + folder)).storage();
    model = new RandomDirectory(random, shape);
    model.write(tools, folder.resolve("original"));
  }

  private Path data() {
    return folder.resolve("run/data");
  }

  private Outcome salvage(Fault fault) throws Exception {
    new PosixDisk().deleteTree(folder.resolve("run"));
    Files.createDirectories(folder.resolve("run"));
    Path original = folder.resolve("original");
    try (var all = Files.walk(original)) {
      for (Path file : all.toList()) {
        Files.copy(file, data().resolve(original.relativize(file)));
      }
    }
    damage.clear();
    fault.apply();
    var before = contents();
    Path snapshot = folder.resolve("run/salvaged.db");
    var source = new DirectoryRestore.Source(data(), Optional.empty(), false);
    var listed = new Listed();
    Outcome outcome;
    try (var salvage = Salvage.of(tools, source, folder.resolve("run/scratch"))) {
      try (var out = Files.newOutputStream(snapshot)) {
        var _ = salvage.writeSnapshot(out);
      }
      salvage.losses().forEach(listed);
      damage.addAll(salvage.warnings());
      outcome = restoreAndCompare(snapshot, salvage, listed);
    }
    assertThat(contents()).as("the directory after %s", damage).isEqualTo(before);
    return outcome;
  }

  private Outcome restoreAndCompare(Path snapshot, Salvage salvage, Listed listed)
      throws Exception {
    Path target = folder.resolve("run/restored");
    var config = ServerConfig.of("--data-dir=" + target);
    var _ = SnapshotRestore.run(tools, new SnapshotRestore.Source(snapshot, false, 0), config);
    var engine = tools.engines().openReadOnly(target.resolve("member/state/store-1"));
    try (var store = MvccStore.open(engine, StorageEnvironment.UNCACHED);
        var view = store.openView()) {
      var restored = new HashMap<Bytes, KeyValue>();
      ((RangeOutcome.Found) view.range(RangeQuery.all(new KeyRange.From(Bytes.EMPTY))))
          .kvs()
          .forEach(kv -> restored.put(kv.key(), kv));
      var leases = new HashMap<Long, Long>();
      store.forEachLease(lease -> leases.put(lease.id(), lease.ttlSeconds()));
      assertThat(restored.values())
          .allMatch(kv -> kv.lease() == 0 || leases.containsKey(kv.lease()));
      assertThat(store.revision()).as("%s", damage).isLessThanOrEqualTo(model.revision);
      boolean isAuthEnabled = AuthRegister.of(view.content()).enabled();
      if (salvage.isComplete()) {
        assertThat(List.of(store.revision(), leases, isAuthEnabled))
            .as("%s", damage)
            .isEqualTo(List.of(model.revision, model.leases, model.isAuthEnabled));
      } else if (isAuthEnabled != model.isAuthEnabled) {
        assertThat(damage).anyMatch(line -> line.contains("Authentication is DISABLED"));
      }
      return new Outcome(salvage.isComplete() && listed.lost.isEmpty(), compare(restored, listed));
    }
  }

  private double compare(Map<Bytes, KeyValue> restored, Listed listed) {
    var all = new TreeSet<>(restored.keySet());
    all.addAll(model.keys.keySet());
    int survivors = 0;
    for (Bytes key : all) {
      if (listed.lost.contains(key)) {
        assertThat(restored.get(key)).as("the lost %s after %s", key, damage).isNull();
      } else if (!listed.doubts(key)) {
        assertThat(Objects.equals(restored.get(key), model.keys.get(key)))
            .as("the unlisted %s is current after %s", key, damage)
            .isTrue();
        survivors++;
      }
    }
    return (double) survivors / model.keys.size();
  }

  private void damageAny() throws IOException {
    var candidates = files(pick(TARGETS));
    if (candidates.isEmpty()) {
      return;
    }
    Path file = random.nextBoolean() ? pick(candidates) : byteWeighted(candidates);
    byte[] bytes = Files.readAllBytes(file);
    int at = random.nextInt(bytes.length + 1);
    int kind = random.nextInt(6);
    damage.add("fault %d at %d of %s".formatted(kind, at, file.getFileName()));
    switch (kind) {
      case 0 -> Files.delete(file);
      case 1 -> Files.write(file, Arrays.copyOf(bytes, at));
      case 2 -> {
        Arrays.fill(bytes, at, Math.min(bytes.length, at + 4096), (byte) 0);
        Files.write(file, bytes);
      }
      default -> flip(file);
    }
  }

  private static void deleteAll(List<Path> files) throws IOException {
    for (Path file : files) {
      Files.delete(file);
    }
  }

  private void flip(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    if (bytes.length > 0) {
      int at = random.nextInt(bytes.length);
      bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      Files.write(file, bytes);
      damage.add("a bit at %d of %s".formatted(at, file.getFileName()));
    }
  }

  private <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private Path byteWeighted(List<Path> files) {
    long at = random.nextLong(1 + files.stream().mapToLong(file -> file.toFile().length()).sum());
    for (Path file : files) {
      at -= file.toFile().length();
      if (at <= 0) {
        return file;
      }
    }
    throw new AssertionError();
  }

  /** A table has the name of its family in its properties. */
  private List<Path> tablesOf(String family) throws IOException {
    var tables = new ArrayList<Path>();
    for (Path file : files(TABLES)) {
      if (Files.readString(file, ISO_8859_1).contains("name" + family)) {
        tables.add(file);
      }
    }
    return tables;
  }

  private List<Path> files(String name) throws IOException {
    try (var all = Files.walk(data())) {
      return all.filter(file -> file.getFileName().toString().matches(name)).sorted().toList();
    }
  }

  private Map<Path, Integer> contents() throws IOException {
    var contents = new TreeMap<Path, Integer>();
    for (Path file : files(".*")) {
      contents.put(file, Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
    }
    return contents;
  }
}
