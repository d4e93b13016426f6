package dev.keelson.storage.mvcc.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.keelson.machine.disk.PosixDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verification covers the files of a database that are no tables. */
@Tag("DK-scrub")
class RocksManifestTest {
  private static final byte[] KEY = {1};

  private final RocksEngines engines = new RocksEngines(EngineConfig.small());

  @TempDir private Path directory;

  @Test
  void everyFlippedBitIsFoundInARunningStore() throws IOException {
    try (var engine = engines.open(directory)) {
      addTable(engine, KEY);
      var manifest = engine.files().getLast();

      for (Path file : new Path[] {file("MANIFEST"), file("CURRENT")}) {
        assertEachFlipIsFound(file, 0, () -> engine.verify(manifest));
      }
    }
  }

  /** RocksDB takes a length that exceeds the file for a torn write, and opens an older state. */
  @Test
  void flippedBitInTheLastRecordsIsFoundInAClosedStore() throws IOException {
    long before;
    try (var engine = engines.open(directory)) {
      before = Files.size(file("MANIFEST"));
      addTable(engine, KEY);
    }

    assertEachFlipIsFound(file("MANIFEST"), (int) before, () -> engines.verify(directory));
    assertEachFlipIsFound(file("CURRENT"), 0, () -> engines.verify(directory));
  }

  @Test
  void tornEndIsCorruptOnlyInARunningStore() throws IOException {
    byte[] whole;
    long before;
    try (var engine = engines.open(directory)) {
      before = Files.size(file("MANIFEST"));
      addTable(engine, KEY);
      whole = Files.readAllBytes(file("MANIFEST"));
      Files.write(file("MANIFEST"), Arrays.copyOf(whole, whole.length - 1));
      assertCorrupt("truncated", () -> engine.files().forEach(engine::verify));
      Files.write(file("MANIFEST"), whole);
    }

    for (int length = (int) before; length < whole.length; length += 5) {
      Files.write(file("MANIFEST"), Arrays.copyOf(whole, length));
      engines.verify(directory);
    }
    Files.write(file("MANIFEST"), Arrays.copyOf(whole, whole.length + 100));
    engines.verify(directory);
  }

  @Test
  void manifestMayGrowOrBeReplacedAfterItWasListed() {
    EngineFile replaced;
    try (var engine = engines.open(directory)) {
      replaced = engine.files().getLast();
      // The MANIFEST holds the first and last key of each table, so these records span blocks.
      for (int i = 0; i < 4; i++) {
        var listed = engine.files();
        addTable(engine, new byte[10_000 + i]);
        listed.forEach(engine::verify);
      }
      engine.files().forEach(engine::verify);
    }
    engines.verify(directory);

    try (var engine = engines.open(directory)) {
      assertThat(directory.resolve(replaced.name())).doesNotExist();
      engine.verify(replaced);
    }
  }

  @Test
  void closingReplacesACorruptManifest() throws IOException {
    for (int at : new int[] {5, 10}) { // a length, and content
      try (var engine = engines.open(directory)) {
        addTable(engine, KEY);
        flip(file("MANIFEST"), at, 6);
      }

      engines.verify(directory);
    }
  }

  @Test
  void optionsAndIdentityDoNotMatter() throws IOException {
    try (var engine = engines.open(directory)) {
      addTable(engine, KEY);
    }
    flip(file("OPTIONS"), 300, 6);
    flip(file("IDENTITY"), 3, 6);

    engines.verify(directory);
    try (var engine = engines.open(directory)) {
      assertThat(engine.get(Family.META, KEY)).isPresent();
    }
  }

  private static void assertEachFlipIsFound(Path file, int from, Runnable verify)
      throws IOException {
    for (int at = from; at < Files.size(file); at++) {
      flip(file, at, at % 8);
      assertCorrupt(file + " at " + at, verify);
      flip(file, at, at % 8);
    }
    verify.run();
  }

  private static void assertCorrupt(String damage, Runnable verify) {
    assertThat(catchThrowableOfType(EngineException.class, verify::run))
        .as(damage)
        .isNotNull()
        .matches(EngineException::isDamage);
  }

  private static void flip(Path file, int at, int bit) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= (byte) (1 << bit);
    Files.write(file, bytes);
  }

  private Path file(String prefix) throws IOException {
    var names = new PosixDisk().list(directory).reversed();
    return directory.resolve(
        names.stream().filter(name -> name.startsWith(prefix)).findFirst().orElseThrow());
  }

  private static void addTable(KvEngine engine, byte[] key) {
    var batch = new EngineBatch();
    batch.put(Family.META, key, KEY);
    engine.write(batch);
    engine.flush();
  }
}
