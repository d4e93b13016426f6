package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.disk.PinnedDirectory;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.DbPath;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBufferManager;

/** The native objects that configure a database and must outlive it. */
final class RocksResources implements AutoCloseable {
  private static final double BLOOM_BITS_PER_KEY = 10;
  private static final double MEMTABLE_BLOOM_SHARE = 0.05;
  // Few shards, so that each can hold large blocks; the default would be 64.
  private static final int CACHE_SHARD_BITS = 3;
  // Reserves this part of the cache for indexes and filters: values that are read once do not
  // displace them.
  private static final double CACHE_SHARE_OF_INDEXES = 0.5;
  // An index file with many deletes close together is compacted soon, so that scans need not skip
  // the deleted entries.
  private static final long DELETES_WINDOW = 32 << 10;
  private static final long DELETES_TRIGGER = 16 << 10;
  private static final double DELETES_SHARE = 0.5;
  // Twice the default: halves the rewriting of indexes, at the cost of more filters to check.
  static final int FILES_BEFORE_COMPACTION = 8;
  // A list steps over the older entries of its keys in every file that is not merged yet. Small
  // levels keep the cost of the earlier merges low.
  static final int LATEST_FILES_BEFORE_COMPACTION = 2;
  private static final long LATEST_FIRST_LEVEL_BYTES = 32L << 20;
  private static final long LATEST_FILE_BYTES = 16L << 20;
  // Each new file spans the whole journal, and would otherwise be merged with all of it.
  private static final long META_FIRST_LEVEL_BYTES = 4L << 20;
  // A merge needs free disk space for its output until it deletes its input.
  private static final long MAX_COMPACTION_BYTES = 512L << 20;
  // A few deletes of old values are merged with all files between them, up to three of this size.
  static final long VALUE_FILE_BYTES = 32L << 20;

  // Flushes and compactions write to the disk in steps of this size. A sync of the WAL would
  // otherwise wait while a whole file of 64 MiB is written at once.
  private static final long WRITEBACK_BYTES = 1L << 20;
  // Lets a memtable start its search for a key's position at the last one with the same first byte:
  // changes arrive in order, and so do a batch's index entries. The Java API has no setter for it.
  private static final String INSERT_HINTS = "memtable_insert_with_hint_prefix_extractor";
  private static final String BY_FIRST_BYTE = "rocksdb.FixedPrefix.1";

  // RocksDB rewrites each file that reaches the last level, only to drop its sequence numbers and
  // the data that snapshots have kept. Most values of a control plane are replaced sooner than
  // this.
  private static final String LAST_LEVEL_DELAY = "bottommost_file_compaction_delay";
  private static final long LAST_LEVEL_DELAY_SECONDS = 3_600;

  // Closing replaces a corrupt MANIFEST with a new one from memory. The Java API has no setter.
  private static final String REPAIR_MANIFEST = "verify_manifest_content_on_close";

  private final DBOptions options = databaseOptions();
  private final List<ColumnFamilyOptions> families = new ArrayList<>();
  private final PinnedDirectory directory;
  private final Cache cache;
  private final List<AbstractNativeReference> owned = new ArrayList<>();

  private RocksResources(PinnedDirectory directory, Cache cache) {
    this.directory = directory;
    this.cache = cache;
  }

  /** Allocates the resources of a database in this directory. */
  static RocksResources allocate(Path directory, EngineConfig config) {
    loadLibrary();
    var resources = new RocksResources(pin(directory), cacheOf(config));
    resources.tune(config);
    // These are the default paths. But without named paths RocksDB waits for space when the disk is
    // full, and blocks the writer, maybe for ever; with them it fails at once (DK-stop).
    var files = List.of(new DbPath(resources.directory.path(), Long.MAX_VALUE));
    for (Family family : Family.byNumber()) {
      resources.families.add(resources.tune(family, config).setCfPaths(files));
    }
    return resources;
  }

  /** RocksDB's threads create and delete files by their path, at any time. */
  private static PinnedDirectory pin(Path directory) {
    try {
      return PinnedDirectory.open(directory);
    } catch (NoSuchFileException e) {
      throw EngineException.damaged("the store " + directory + " does not exist", e);
    } catch (IOException e) {
      throw new EngineException("cannot open the store in " + directory + ": " + e, e);
    }
  }

  PinnedDirectory directory() {
    return directory;
  }

  private static DBOptions databaseOptions() {
    var properties = new Properties();
    properties.setProperty(REPAIR_MANIFEST, "true");
    return DBOptions.getDBOptionsFromProps(properties);
  }

  private static Cache cacheOf(EngineConfig config) {
    return new LRUCache(config.blockCacheBytes(), CACHE_SHARD_BITS, false, CACHE_SHARE_OF_INDEXES);
  }

  private static void loadLibrary() {
    try {
      RocksLibrary.load();
    } catch (RuntimeException | LinkageError e) {
      // The library may have to be unpacked into the temporary directory, which may be full or not
      // executable.
      throw new EngineException(
          "failed to load the RocksDB library on this machine (%s, %s): %s"
              .formatted(
                  System.getProperty("os.name"),
                  System.getProperty("os.arch"),
                  firstLine(String.valueOf(e.getMessage()))),
          e);
    }
  }

  static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }

  DBOptions options() {
    return options;
  }

  ColumnFamilyOptions familyOptions(Family family) {
    return families.get(family.number());
  }

  long cacheBytes() {
    return cache instanceof LRUCache lru ? lru.getUsage() : 0;
  }

  private void tune(EngineConfig config) {
    var memtables = own(new WriteBufferManager(config.writeBufferBytes(), cache));
    options
        .setAtomicFlush(true)
        .setParanoidChecks(true)
        .setWriteBufferManager(memtables)
        .setMaxOpenFiles(config.maxOpenFiles())
        // Few files are opened at the start, and the default starts 15 threads for each family.
        .setMaxFileOpeningThreads(1)
        .setMaxBackgroundJobs(config.backgroundJobs())
        // Not the strict mode: gVisor refuses its flags of sync_file_range, which fails the flush.
        .setBytesPerSync(WRITEBACK_BYTES)
        // A failed background write stops the member and is never retried (DK-stop).
        .setMaxBgErrorResumeCount(0)
        // Only an explicit flush may run before a stop: see KvEngine.close.
        .setAvoidFlushDuringShutdown(true)
        .setStatsDumpPeriodSec(0)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(4L << 20)
        .setKeepLogFileNum(3);
  }

  private ColumnFamilyOptions tune(Family family, EngineConfig config) {
    var table =
        new BlockBasedTableConfig()
            .setBlockCache(cache)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            // In partitions of a few kilobytes: the whole index of a large file would not stay in
            // the cache, and would be read again for a single key.
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setPinTopLevelIndexAndFilter(true)
            .setBlockSize(8 << 10);
    var tuned =
        (family == Family.CHANGES ? valueOptions() : indexOptions())
            .setWriteBufferSize(config.writeBufferBytes())
            .setLevel0FileNumCompactionTrigger(FILES_BEFORE_COMPACTION)
            .setMaxCompactionBytes(MAX_COMPACTION_BYTES)
            .setCompressionType(CompressionType.NO_COMPRESSION);
    switch (family) {
      case HISTORY, LEASES -> {}
      case META -> tuned.setMaxBytesForLevelBase(META_FIRST_LEVEL_BYTES);
      case LATEST -> {
        // Most puts and gets read one exact key, and many puts one that does not exist.
        table
            .setFilterPolicy(own(new BloomFilter(BLOOM_BITS_PER_KEY)))
            .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash)
            .setDataBlockHashTableUtilRatio(0.75);
        tuned
            .setLevel0FileNumCompactionTrigger(LATEST_FILES_BEFORE_COMPACTION)
            .setMaxBytesForLevelBase(LATEST_FIRST_LEVEL_BYTES)
            .setTargetFileSizeBase(LATEST_FILE_BYTES)
            .setMemtableWholeKeyFiltering(true)
            .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_SHARE);
      }
      case CHANGES -> {
        // A list reads its values in random order, and a whole block for each.
        table.setBlockSize(2 << 10);
        tuned
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setTargetFileSizeBase(VALUE_FILE_BYTES)
            .setMaxCompactionBytes(3 * VALUE_FILE_BYTES);
      }
    }
    return tuned.setTableFormatConfig(table);
  }

  /** Scans of values start above the deleted ones, and the server schedules their rewrite. */
  private ColumnFamilyOptions valueOptions() {
    var properties = hints();
    properties.setProperty(LAST_LEVEL_DELAY, String.valueOf(LAST_LEVEL_DELAY_SECONDS));
    return own(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties));
  }

  /** Only general options accept a collector of table properties, so these derive from them. */
  private ColumnFamilyOptions indexOptions() {
    var collector =
        own(
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                DELETES_WINDOW, DELETES_TRIGGER, DELETES_SHARE));
    try (var database = new DBOptions();
        var hinted = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hints());
        var general = new Options(database, hinted)) {
      general.setTablePropertiesCollectorFactory(List.of(collector));
      return own(new ColumnFamilyOptions(general));
    }
  }

  private static Properties hints() {
    var properties = new Properties();
    properties.setProperty(INSERT_HINTS, BY_FIRST_BYTE);
    return properties;
  }

  private <T extends AbstractNativeReference> T own(T reference) {
    owned.add(reference);
    return reference;
  }

  @Override
  public void close() {
    options.close();
    for (int i = owned.size() - 1; i >= 0; i--) {
      owned.get(i).close();
    }
    cache.close();
    directory.close();
  }
}
