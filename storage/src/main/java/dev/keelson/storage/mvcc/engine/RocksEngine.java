package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.disk.PinnedDirectory;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.disk.PrivateFiles;
import dev.keelson.machine.disk.StoredFiles;
import dev.keelson.raft.Invariant;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.WriteOptions;

/**
 * RocksDB without its own log: the replicated log takes its place. All families are flushed
 * together (atomic flush), so that a crash leaves a state between two batches (DU-apply).
 *
 * <p>RocksDB's Java API cannot set the mode of new files, and the umask belongs to the whole
 * process. The private directory protects a new file until its own mode is restricted.
 */
public final class RocksEngine implements KvEngine {
  private static final String CREATING = ".creating";
  private static final List<Family> WITHOUT_VERSIONS = List.of(Family.META, Family.LEASES);

  private final Path directory;
  private final PinnedDirectory pinned;
  private final RocksResources resources;
  private final RocksDB db;
  private final List<ColumnFamilyHandle> handles;
  private final ReadOptions newest = new ReadOptions();
  private final ReadOptions durable = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER);
  private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
  private final RocksCompactions compactions;
  private final RocksManifest manifest;
  // Users of the native memory: one for the owner, one for each snapshot. The last one frees it.
  private final AtomicInteger users = new AtomicInteger(1);

  private boolean readOnly;

  private RocksEngine(
      Path directory, RocksResources resources, RocksDB db, List<ColumnFamilyHandle> handles) {
    this.directory = directory;
    this.pinned = resources.directory();
    this.resources = resources;
    this.db = db;
    this.handles = List.copyOf(handles);
    boolean compacting = !resources.familyOptions(Family.META).disableAutoCompactions();
    this.compactions = new RocksCompactions(db, this.handles, compacting);
    this.manifest = new RocksManifest(pinned);
  }

  /**
   * Opens the database of a directory. Creates one only if the directory is missing or empty: a
   * database that lost a file is refused, never started afresh.
   */
  public static RocksEngine open(Path directory, EngineConfig config) {
    return open(directory, config, true);
  }

  static RocksEngine open(Path directory, EngineConfig config, boolean compacting) {
    if (isFresh(directory)) {
      create(directory, config);
    }
    var resources = RocksResources.allocate(directory, config);
    try {
      for (var family : Family.byNumber()) {
        resources.familyOptions(family).setDisableAutoCompactions(!compacting);
      }
      if (RangeSync.isRefused(resources.directory().path())) {
        resources.options().setBytesPerSync(0);
      }
      // A database of an earlier version lacks the newer families, which are created here. Its own
      // are named in its manifest, so that a lost one is noticed.
      resources.options().setCreateIfMissing(false).setCreateMissingColumnFamilies(true);
      return open(
              directory,
              resources,
              (descriptors, handles) ->
                  RocksDB.open(
                      resources.options(),
                      resources.directory().path().toString(),
                      descriptors,
                      handles))
          .whole();
    } catch (RuntimeException e) {
      resources.close();
      throw e;
    }
  }

  /**
   * Creates a database in a temporary directory, which then replaces the empty one. A crash leaves
   * no half of a database, which would look like one that lost a file.
   */
  private static void create(Path directory, EngineConfig config) {
    Path beside = directory.resolveSibling(directory.getFileName() + CREATING);
    try {
      var disk = new PosixDisk();
      disk.deleteTree(beside);
      disk.createDirectories(beside);
      createIn(beside, config);
      disk.rename(beside, directory);
      Path parent = directory.toAbsolutePath().getParent();
      if (parent != null) {
        disk.syncDirectory(parent);
      }
    } catch (IOException e) {
      throw new EngineException("cannot create the store in " + directory + ": " + e, e);
    }
  }

  private static void createIn(Path directory, EngineConfig config) {
    var resources = RocksResources.allocate(directory, config);
    try {
      resources.options().setCreateIfMissing(true).setCreateMissingColumnFamilies(true);
      open(
              directory,
              resources,
              (descriptors, handles) ->
                  RocksDB.open(
                      resources.options(),
                      resources.directory().path().toString(),
                      descriptors,
                      handles))
          .close();
    } catch (RuntimeException e) {
      resources.close();
      throw e;
    }
  }

  /** Opens a database for reading: nothing in the directory changes, and writes fail. */
  public static RocksEngine openReadOnly(Path directory, EngineConfig config) {
    var resources = RocksResources.allocate(directory, config);
    try {
      var engine =
          open(
              directory,
              resources,
              (descriptors, handles) ->
                  RocksDB.openReadOnly(
                      resources.options(),
                      resources.directory().path().toString(),
                      descriptors,
                      handles));
      engine.readOnly = true;
      return engine.complete();
    } catch (RuntimeException e) {
      resources.close();
      throw e;
    }
  }

  private interface Opening {
    RocksDB open(List<ColumnFamilyDescriptor> descriptors, List<ColumnFamilyHandle> handles)
        throws RocksDBException;
  }

  private static RocksEngine open(Path directory, RocksResources resources, Opening opening) {
    new RocksManifest(resources.directory()).requireKnownTypes();
    var descriptors = new ArrayList<ColumnFamilyDescriptor>();
    for (Family family : Family.byNumber()) {
      byte[] name = family.engineName().getBytes(StandardCharsets.UTF_8);
      descriptors.add(new ColumnFamilyDescriptor(name, resources.familyOptions(family)));
    }
    var handles = new ArrayList<ColumnFamilyHandle>();
    RocksDB db;
    try {
      db = opening.open(descriptors, handles);
    } catch (RocksDBException e) {
      throw RocksErrors.of("cannot open the store in " + directory, e, resources.directory());
    }
    for (Family family : Family.byNumber()) {
      // A batch names families by number.
      int id = handles.get(family.number()).getID();
      Invariant.check(id == family.number(), "family %s has number %d", family, id);
    }
    return new RocksEngine(directory, resources, db, handles);
  }

  /**
   * Checks that no file is missing or truncated. RocksDB itself looks only into files that it
   * reads, and might serve for days before it finds the damage (kv-files).
   */
  private RocksEngine whole() {
    try {
      db.disableFileDeletions(); // a compaction that ends meanwhile would look like a loss
      var checked = complete();
      db.enableFileDeletions();
      PrivateFiles.restrictTree(pinned.path());
      pinned.recordLockFile();
      return checked;
    } catch (RocksDBException | IOException e) {
      close();
      throw new EngineException("cannot list the files of " + directory, e);
    }
  }

  /** The same where nothing changes meanwhile. */
  private RocksEngine complete() {
    try {
      tables().forEach(this::checkSize);
      return this;
    } catch (EngineException e) {
      close();
      throw e;
    }
  }

  private void checkSize(EngineFile table) {
    Path file = directory.resolve(table.name());
    long bytes;
    try {
      bytes =
          StoredFiles.attributes(file)
              .orElseThrow(
                  () -> EngineException.damaged("the store's file " + file + " is missing"))
              .size();
    } catch (IOException e) {
      throw new EngineException("cannot open the store in " + directory + ": " + e, e);
    }
    if (bytes != table.bytes()) {
      throw EngineException.damaged(
          "the store's file %s has %d bytes instead of %d".formatted(file, bytes, table.bytes()));
    }
  }

  /** Whether there is no database yet: the directory is missing or empty. */
  private static boolean isFresh(Path directory) {
    try {
      return new PosixDisk().list(directory).isEmpty();
    } catch (IOException e) {
      throw new EngineException("cannot open the store in " + directory + ": " + e, e);
    }
  }

  @Override
  public Optional<byte[]> get(Family family, byte[] key) {
    return get(family, key, newest);
  }

  @Override
  public Optional<byte[]> getDurable(Family family, byte[] key) {
    return use(() -> get(family, key, durable));
  }

  private Optional<byte[]> get(Family family, byte[] key, ReadOptions options) {
    try {
      return Optional.ofNullable(db.get(handle(family), options, key));
    } catch (RocksDBException e) {
      throw failure("read", e);
    }
  }

  @Override
  public EngineIterator iterate(Family family, byte[] from, byte[] to) {
    return new RocksCursor(this, family, newest, from, to);
  }

  @Override
  public void write(EngineBatch batch) {
    stopCounting();
    try (var nativeBatch = RocksBatch.of(batch, this)) {
      db.write(unlogged, nativeBatch);
    } catch (RocksDBException e) {
      throw failure("write", e);
    }
  }

  @Override
  public BulkLoad bulkLoad() {
    return new RocksBulkLoad(this, resources);
  }

  /** By default, RocksDB counts each key comparison for a report that nothing reads. Per thread. */
  void stopCounting() {
    db.setPerfLevel(PerfLevel.DISABLE);
  }

  @Override
  public boolean isReadOnly() {
    return readOnly;
  }

  @Override
  public EngineSnapshot snapshot() {
    acquire();
    return new RocksSnapshot(this);
  }

  @Override
  public List<EngineFile> files() {
    return use(() -> Stream.concat(tables().stream(), Stream.of(manifest.file(db))).toList());
  }

  private List<EngineFile> tables() {
    return db.getLiveFilesMetaData().stream()
        .map(file -> new EngineFile(file.fileName().substring(1), file.size()))
        .toList();
  }

  @Override
  public void verify(EngineFile file) {
    use(
        () -> {
          if (file.name().startsWith(RocksManifest.PREFIX)) {
            manifest.verify(db, file, readOnly); // a writable database starts a new one
          } else {
            verifyTable(file);
          }
          return true;
        });
  }

  /** With a reader of its own: cached blocks of the database prove nothing. */
  private void verifyTable(EngineFile file) {
    try (var options = new Options();
        var reader = new SstFileReader(options)) {
      reader.open(pinned.path().resolve(file.name()).toString());
      reader.verifyChecksum();
    } catch (RocksDBException e) {
      if (tables().contains(file)) {
        throw RocksErrors.of(
            "the store's file " + directory.resolve(file.name()) + " cannot be read", e, pinned);
      }
    }
  }

  @Override
  public void flush() {
    use(
        () -> {
          try (var waiting = new FlushOptions().setWaitForFlush(true)) {
            pinned.requireSameLockFile();
            db.flush(waiting, handles);
            PrivateFiles.restrictTree(pinned.path());
            return true;
          } catch (RocksDBException e) {
            throw failure("flush", e);
          } catch (IOException e) {
            throw new EngineException(pinned.readable(e.getMessage()), e);
          }
        });
  }

  @Override
  public List<ValueRange> valueRanges() {
    return use(
        () -> {
          try {
            return ValueRanges.of(db, handle(Family.CHANGES));
          } catch (RocksDBException e) {
            throw failure("read", e);
          }
        });
  }

  @Override
  public boolean rewriteFiles(List<ValueRange> values, boolean indexes, long maxOtherBytes) {
    return use(
        () -> {
          try {
            boolean all = otherBytes() <= maxOtherBytes;
            for (var family : Family.byNumber()) {
              var ranges = family == Family.CHANGES ? values : List.of(ValueRange.ALL);
              boolean isWanted =
                  WITHOUT_VERSIONS.contains(family) ? all : indexes || family == Family.CHANGES;
              if (isWanted && !compactions.rewrite(handle(family), ranges)) {
                return false;
              }
            }
            return true;
          } catch (RocksDBException e) {
            throw failure("compaction", e);
          } finally {
            PrivateFiles.restrictTree(pinned.path());
          }
        });
  }

  private long otherBytes() throws RocksDBException {
    long bytes = 0;
    for (var family : WITHOUT_VERSIONS) {
      bytes += db.getLongProperty(handle(family), "rocksdb.total-sst-files-size");
    }
    return bytes;
  }

  @Override
  public void cancelRewrites() {
    use(
        () -> {
          compactions.cancelRewrites();
          return true;
        });
  }

  @Override
  public void allowCompactions(boolean allowed) {
    use(
        () -> {
          try {
            compactions.allow(allowed);
            return true;
          } catch (RocksDBException e) {
            throw failure("changing the options", e);
          }
        });
  }

  @Override
  public void requireSound() {
    if (property("rocksdb.background-errors") > 0) {
      use(
          () -> {
            write(new EngineBatch()); // fails with the cause, even if that has passed
            return true;
          });
      files().forEach(this::verify);
      throw new EngineException(
          "a flush or compaction failed in " + directory + ": " + RocksErrors.loggedCause(pinned));
    }
  }

  @Override
  public void checkpoint(Path target) {
    use(
        () -> {
          RocksCheckpoint.create(db, pinned, target);
          return true;
        });
  }

  @Override
  public EngineStats stats() {
    return use(
        () -> {
          try {
            var memory =
                new EngineStats.Memory(
                    db.getAggregatedLongProperty("rocksdb.size-all-mem-tables"),
                    resources.cacheBytes(),
                    db.getAggregatedLongProperty("rocksdb.estimate-table-readers-mem"));
            return new EngineStats(
                db.getAggregatedLongProperty("rocksdb.total-sst-files-size"), memory);
          } catch (RocksDBException e) {
            throw new EngineException("failed to read the statistics of " + directory, e);
          }
        });
  }

  @Override
  public BooleanSupplier olderSnapshots() {
    long newestWrite = use(db::getLatestSequenceNumber);
    return () ->
        property("rocksdb.num-snapshots") > 0
            && property("rocksdb.oldest-snapshot-sequence") < newestWrite;
  }

  private long property(String name) {
    return use(
        () -> {
          try {
            return db.getLongProperty(name);
          } catch (RocksDBException e) {
            throw new EngineException("failed to read the statistics of " + directory, e);
          }
        });
  }

  @Override
  public long uncompressedBytes() {
    return use(
        () -> {
          try {
            var sums =
                db.getMapProperty(handle(Family.CHANGES), "rocksdb.aggregated-table-properties");
            long saved =
                Long.parseLong(sums.getOrDefault("raw_value_size", "0"))
                    - Long.parseLong(sums.getOrDefault("data_size", "0"));
            return stats().bytesOnDisk() - otherBytes() + Math.max(0, saved);
          } catch (RocksDBException e) {
            // RocksDB hides the cause. Reads and the scrub report an unreadable table.
            return 0L;
          }
        });
  }

  @Override
  public EngineWork work() {
    return use(
        () -> {
          try {
            return new EngineWork(
                db.getLiveFilesMetaData().size(),
                db.getAggregatedLongProperty("rocksdb.estimate-pending-compaction-bytes"),
                db.getLongProperty("rocksdb.num-running-compactions"),
                db.getLongProperty("rocksdb.num-running-flushes"),
                db.getLongProperty("rocksdb.actual-delayed-write-rate"));
          } catch (RocksDBException e) {
            throw new EngineException("failed to read the statistics of " + directory, e);
          }
        });
  }

  @Override
  public void close() {
    release();
  }

  RocksDB db() {
    return db;
  }

  ColumnFamilyHandle handle(Family family) {
    return handles.get(family.number());
  }

  Optional<byte[]> getAt(Family family, byte[] key, ReadOptions options) {
    return get(family, key, options);
  }

  EngineException failure(String what, RocksDBException e) {
    return RocksErrors.of(what + " failed in " + directory, e, pinned);
  }

  private <T> T use(Supplier<T> work) {
    acquire();
    try {
      return work.get();
    } finally {
      release();
    }
  }

  private void acquire() {
    int before = users.getAndUpdate(count -> count == 0 ? 0 : count + 1);
    Invariant.check(before > 0, "the store in %s is closed", directory);
  }

  void release() {
    if (users.decrementAndGet() == 0) {
      handles.forEach(ColumnFamilyHandle::close);
      newest.close();
      durable.close();
      unlogged.close();
      compactions.close();
      db.close();
      if (!readOnly) {
        PrivateFiles.restrictTree(pinned.path());
      }
      resources.close();
    }
  }
}
