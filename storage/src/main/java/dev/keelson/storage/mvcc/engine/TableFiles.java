package dev.keelson.storage.mvcc.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.machine.disk.PosixDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * The table files of a corrupt store, each read on its own. A file does not show whether another
 * one replaces or deletes its records, so none of them is known to be current.
 */
public final class TableFiles {
  private final Path directory;
  private final List<String> names;
  private final Map<String, String> families = new LinkedHashMap<>();
  private final Map<String, String> errors = new TreeMap<>();

  /** Reads and verifies all files. */
  public TableFiles(Path directory) throws IOException {
    RocksLibrary.load();
    this.directory = directory;
    this.names =
        new PosixDisk()
            .list(directory).stream()
                .sorted(Comparator.comparingInt(String::length).thenComparing(name -> name))
                .toList();
    for (String name : names("[0-9]+\\.sst")) {
      try (var options = new Options();
          var reader = new SstFileReader(options)) {
        reader.open(directory.resolve(name).toString());
        byte[] family = reader.getTableProperties().getColumnFamilyName();
        // The files of a bulk load name no family.
        families.put(
            name,
            family == null || family.length == 0
                ? Family.CHANGES.engineName()
                : new String(family, UTF_8));
        reader.verifyChecksum();
      } catch (RocksDBException e) {
        errors.put(name, String.valueOf(e.getMessage()));
      }
    }
  }

  public Path directory() {
    return directory;
  }

  /** The matching file names, in the order of their numbers. */
  List<String> names(String regex) {
    return names.stream().filter(name -> name.matches(regex)).toList();
  }

  /** The first error of each file that has one, by name. */
  Map<String, String> errors() {
    return Collections.unmodifiableMap(errors);
  }

  /**
   * Visits the readable records in {@code [from, to)} of each file, older files first.
   *
   * @param to empty for no upper bound
   */
  public void forEach(Family family, byte[] from, byte[] to, BiConsumer<byte[], byte[]> visitor) {
    for (var file : families.entrySet()) {
      if (!file.getValue().equals(family.engineName())) {
        continue;
      }
      try (var options = new Options();
          var reading = new ReadOptions().setFillCache(false);
          var reader = new SstFileReader(options)) {
        reader.open(directory.resolve(file.getKey()).toString());
        var next = Optional.of(from);
        while (next.isPresent()) {
          try (var records = reader.newIterator(reading)) {
            next = visit(records, next.get(), to, visitor);
          }
          next =
              next.flatMap(at -> KeySearch.readableAfter(at, key -> seeks(reader, reading, key)));
        }
      } catch (RocksDBException e) {
        errors.putIfAbsent(file.getKey(), String.valueOf(e.getMessage()));
      }
    }
  }

  /** Returns the last position before an error. */
  private static Optional<byte[]> visit(
      SstFileReaderIterator records, byte[] from, byte[] to, BiConsumer<byte[], byte[]> visitor) {
    byte[] key = from;
    for (records.seek(from); records.isValid(); records.next()) {
      key = records.key();
      if (to.length > 0 && Arrays.compareUnsigned(key, to) >= 0) {
        return Optional.empty();
      }
      visitor.accept(key, records.value());
    }
    return isOk(records) ? Optional.empty() : Optional.of(key);
  }

  private static boolean seeks(SstFileReader reader, ReadOptions reading, byte[] key) {
    try (var records = reader.newIterator(reading)) {
      records.seek(key);
      return isOk(records);
    }
  }

  private static boolean isOk(SstFileReaderIterator records) {
    try {
      records.status();
      return true;
    } catch (RocksDBException e) {
      return false;
    }
  }
}
