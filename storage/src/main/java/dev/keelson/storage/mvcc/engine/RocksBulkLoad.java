package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.work.Pipeline;
import dev.keelson.raft.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Writes values directly into table files of the last level ("keelson-tables"), so that they pass
 * through no memtable and need no merge. Each file is synced and added while the next one is
 * written ("keelson-ingest"). The indexes are not sorted, and take the usual path.
 */
final class RocksBulkLoad implements BulkLoad, EngineBatch.Visitor {
  private final RocksEngine engine;
  private final Path directory;
  private final Options options;
  private final EnvOptions environment;
  private final Pipeline tables = new Pipeline("keelson-tables");

  /** Gets its tasks from the thread of {@link #tables}. */
  private final Pipeline ingestions = new Pipeline("keelson-ingest");

  /** The full tables that are still open. After a failure, no task closes them. */
  private final Set<SstFileWriter> full = ConcurrentHashMap.newKeySet();

  private final EngineBatch others = new EngineBatch();
  private List<Map.Entry<byte[], byte[]>> values = new ArrayList<>();

  // Used by the thread of the tables.
  private @Nullable SstFileWriter table;
  private int fileNumber;

  RocksBulkLoad(RocksEngine engine, RocksResources resources) {
    this.engine = engine;
    this.directory = resources.directory().path();
    this.options = new Options(resources.options(), resources.familyOptions(Family.CHANGES));
    this.environment = new EnvOptions().setBytesPerSync(resources.options().bytesPerSync());
  }

  @Override
  public void write(EngineBatch batch) {
    batch.forEach(this);
    var written = values;
    values = new ArrayList<>();
    if (!written.isEmpty()) {
      tables.add(() -> append(written));
    }
    engine.write(others);
    others.clear();
  }

  @Override
  public void put(Family family, byte[] key, byte[] value) {
    if (family == Family.CHANGES) {
      values.add(Map.entry(key, value));
    } else {
      others.put(family, key, value);
    }
  }

  @Override
  public void delete(Family family, byte[] key) {
    Invariant.check(family != Family.CHANGES, "a bulk load cannot delete a value");
    others.delete(family, key);
  }

  private void append(List<Map.Entry<byte[], byte[]>> entries) {
    try {
      if (table == null) {
        table = new SstFileWriter(environment, options);
        table.open(currentFile().toString());
      }
      for (var entry : entries) {
        table.put(entry.getKey(), entry.getValue());
      }
      if (table.fileSize() >= RocksResources.VALUE_FILE_BYTES) {
        endTable();
      }
    } catch (RocksDBException e) {
      throw engine.failure("write", e);
    }
  }

  private Path currentFile() {
    return directory.resolve("values-" + fileNumber + ".import");
  }

  private void endTable() {
    var written = table;
    if (written != null) {
      Path file = currentFile();
      table = null;
      fileNumber++;
      full.add(written);
      ingestions.add(() -> ingest(written, file));
    }
  }

  private void ingest(SstFileWriter written, Path file) {
    full.remove(written);
    try (written) {
      written.finish();
      linkOrCopy(file);
    } catch (RocksDBException e) {
      throw engine.failure("write", e);
    } catch (IOException e) {
      throw new EngineException("failed to delete an imported table: " + e, e);
    }
  }

  /** RocksDB does not fall back to a copy after the EPERM of a file system without links. */
  private void linkOrCopy(Path file) throws RocksDBException, IOException {
    var family = engine.handle(Family.CHANGES);
    var files = List.of(file.toString());
    try (var ingestion = new IngestExternalFileOptions()) {
      // For older snapshots, a file would get a sequence number, and be rewritten to drop it.
      ingestion.setSnapshotConsistency(false);
      try {
        engine.db().ingestExternalFile(family, files, ingestion.setMoveFiles(true));
      } catch (RocksDBException e) {
        if (!RocksErrors.isLinkError(e)) {
          throw e;
        }
        engine.db().ingestExternalFile(family, files, ingestion.setMoveFiles(false));
        new PosixDisk().delete(file);
      }
    }
  }

  @Override
  public void finish() {
    tables.add(this::endTable);
    tables.await();
    ingestions.await();
  }

  @Override
  public void close() {
    tables.close();
    ingestions.close();
    full.forEach(SstFileWriter::close);
    if (table != null) {
      table.close();
    }
    options.close();
    environment.close();
  }
}
