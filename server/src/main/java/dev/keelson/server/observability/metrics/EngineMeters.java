package dev.keelson.server.observability.metrics;

import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.storage.mvcc.MvccStore;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.ToDoubleFunction;

/** {@code keelson_rocksdb_*}: the storage engine. */
record EngineMeters(LiveStore store) {
  void register(MeterRegistry registry) {
    memory(registry, "memtables", of -> of.engineStats().memory().memtableBytes());
    memory(registry, "cache", of -> of.engineStats().memory().cacheBytes());
    memory(registry, "table_readers", of -> of.engineStats().memory().tableReaderBytes());
    gauge(
        registry,
        "keelson.rocksdb.table.bytes",
        "Total size of RocksDB table files in bytes.",
        of -> of.engineStats().bytesOnDisk());
    gauge(
        registry,
        "keelson.rocksdb.table.files",
        "Number of RocksDB table files in use.",
        of -> of.engineWork().tableFiles());
    gauge(
        registry,
        "keelson.rocksdb.compaction.pending.bytes",
        "Estimated bytes that RocksDB compactions still have to rewrite.",
        of -> of.engineWork().pendingCompactionBytes());
    gauge(
        registry,
        "keelson.rocksdb.compactions.running",
        "Number of running RocksDB compactions.",
        of -> of.engineWork().runningCompactions());
    gauge(
        registry,
        "keelson.rocksdb.flushes.running",
        "Number of running RocksDB flushes.",
        of -> of.engineWork().runningFlushes());
    gauge(
        registry,
        "keelson.rocksdb.write.delayed.rate",
        "Rate in bytes per second to which RocksDB throttles writes; 0 if not throttled.",
        of -> of.engineWork().delayedBytesPerSecond());
  }

  private void memory(MeterRegistry registry, String part, ToDoubleFunction<MvccStore> bytes) {
    Gauge.builder("keelson.rocksdb.memory.bytes", () -> held(bytes))
        .description(
            "Off-heap memory used by RocksDB in bytes. The cache value includes memtables.")
        .tag("part", part)
        .register(registry);
  }

  private void gauge(
      MeterRegistry registry, String name, String meaning, ToDoubleFunction<MvccStore> number) {
    Gauge.builder(name, () -> held(number)).description(meaning).register(registry);
  }

  private double held(ToDoubleFunction<MvccStore> number) {
    try (var held = store.hold()) {
      return number.applyAsDouble(held.store());
    }
  }
}
