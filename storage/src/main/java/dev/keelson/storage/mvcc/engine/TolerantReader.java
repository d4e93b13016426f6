package dev.keelson.storage.mvcc.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PinnedDirectory;
import dev.keelson.machine.disk.PosixDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads a store that has corrupt or missing files. A read fails with an {@link EngineException} if
 * such a file could change its result, so every result is current. RocksDB sees the files only
 * through symbolic links in a temporary directory. Confined to one thread.
 */
public final class TolerantReader implements EngineReader, AutoCloseable {
  private static final int MAX_OPEN_FILES = 256;

  private final DBOptions options;
  private final ColumnFamilyOptions familyOptions = new ColumnFamilyOptions();
  private final List<ColumnFamilyHandle> handles = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private @Nullable RocksDB db;

  private TolerantReader(boolean intactOnly) {
    var properties = new Properties(); // the Java API has no setter for this option
    properties.setProperty("best_efforts_recovery", Boolean.toString(intactOnly));
    this.options =
        DBOptions.getDBOptionsFromProps(properties)
            .setParanoidChecks(false)
            .setSkipStatsUpdateOnDbOpen(true)
            .setMaxFileOpeningThreads(1)
            .setMaxOpenFiles(MAX_OPEN_FILES);
  }

  /** The newest state in the manifest. If that is corrupt, all reads fail. */
  public static TolerantReader newest(TableFiles files, Path scratch) throws IOException {
    return open(files, scratch, false);
  }

  /** The last state in the manifest whose files are all intact. The caller must verify it. */
  public static TolerantReader lastIntact(TableFiles files, Path scratch) throws IOException {
    return open(files, scratch, true);
  }

  /** A reader whose reads all fail. */
  public static TolerantReader withoutManifest() {
    return new TolerantReader(false);
  }

  private static TolerantReader open(TableFiles files, Path scratch, boolean intactOnly)
      throws IOException {
    var disk = new PosixDisk();
    disk.createDirectories(scratch);
    var tables = files.names("[0-9]+\\.sst");
    for (String name : tables) {
      if (!intactOnly || !files.errors().containsKey(name)) {
        disk.symlink(files.directory().resolve(name), scratch.resolve(name));
      }
    }
    var manifest = manifestOf(disk, files);
    if (manifest.isPresent()) {
      disk.symlink(files.directory().resolve(manifest.get()), scratch.resolve(manifest.get()));
      try (var current = disk.open(scratch.resolve(RocksManifest.CURRENT), Disk.Mode.CREATE)) {
        current.write(US_ASCII.encode(manifest.get() + "\n"), 0);
      }
    }
    var reader = new TolerantReader(intactOnly);
    var used = tables; // a crash leaves incomplete files, which the manifest does not name
    try (var pinned = PinnedDirectory.open(scratch)) {
      new RocksManifest(pinned).requireKnownTypes();
      var live = reader.open(scratch).getLiveFilesMetaData();
      used = live.stream().map(file -> file.fileName().substring(1)).sorted().toList();
    } catch (RocksDBException | EngineException e) {
      String cause = manifest.isPresent() ? String.valueOf(e.getMessage()) : "it is missing";
      reader.problems.add(
          "failed to read the MANIFEST in %s: %s"
              .formatted(files.directory(), cause.replace(scratch + "/", "")));
    }
    for (String name : used) {
      String error = tables.contains(name) ? files.errors().get(name) : "the file is missing";
      if (error != null) {
        reader.problems.add(files.directory().resolve(name) + ": " + error);
      }
    }
    return reader;
  }

  /** The manifest that CURRENT names, or else the newest. */
  private static Optional<String> manifestOf(Disk disk, TableFiles files) {
    var all = files.names("MANIFEST-[0-9]+").reversed();
    var text = ByteBuffer.allocate(64);
    try (var current =
        disk.open(files.directory().resolve(RocksManifest.CURRENT), Disk.Mode.READ)) {
      current.read(text, 0);
    } catch (IOException e) {
      return all.stream().findFirst();
    }
    String named = US_ASCII.decode(text.flip()).toString().strip();
    return all.contains(named) ? Optional.of(named) : all.stream().findFirst();
  }

  private RocksDB open(Path directory) throws RocksDBException {
    var descriptors =
        Family.byNumber().stream()
            .map(
                one ->
                    new ColumnFamilyDescriptor(one.engineName().getBytes(US_ASCII), familyOptions))
            .toList();
    db = RocksDB.openReadOnly(options, directory.toString(), descriptors, handles);
    return db;
  }

  /** The files that are corrupt or missing. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  private RocksDB db() {
    if (db == null) {
      throw EngineException.damaged("the store has no readable manifest");
    }
    return db;
  }

  @Override
  public Optional<byte[]> get(Family family, byte[] key) {
    try {
      return Optional.ofNullable(db().get(handles.get(family.number()), key));
    } catch (RocksDBException e) {
      throw EngineException.damaged(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public EngineIterator iterate(Family family, byte[] from, byte[] to) {
    return new Cursor(db().newIterator(handles.get(family.number())), from, to);
  }

  @Override
  public void close() {
    handles.forEach(ColumnFamilyHandle::close);
    if (db != null) {
      db.close();
    }
    familyOptions.close();
    options.close();
  }

  /** An iterator that fails at the first unreadable block. */
  private static final class Cursor implements EngineIterator {
    private final RocksIterator iterator;
    private final byte[] from;
    private final byte[] to;
    private boolean started;

    Cursor(RocksIterator iterator, byte[] from, byte[] to) {
      this.iterator = iterator;
      this.from = from;
      this.to = to;
    }

    @Override
    public boolean next() {
      if (!started) {
        return seek(from);
      }
      iterator.next();
      return isValid();
    }

    @Override
    public boolean seek(byte[] key) {
      started = true;
      iterator.seek(key);
      return isValid();
    }

    private boolean isValid() {
      try {
        iterator.status();
      } catch (RocksDBException e) {
        throw EngineException.damaged(String.valueOf(e.getMessage()), e);
      }
      return iterator.isValid() && (to.length == 0 || Arrays.compareUnsigned(key(), to) < 0);
    }

    @Override
    public byte[] key() {
      return iterator.key();
    }

    @Override
    public byte[] value() {
      return iterator.value();
    }

    @Override
    public int value(byte[] start) {
      return iterator.value(start);
    }

    @Override
    public void close() {
      iterator.close();
    }
  }
}
