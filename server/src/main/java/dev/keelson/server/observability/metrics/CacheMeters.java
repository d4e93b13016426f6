package dev.keelson.server.observability.metrics;

import dev.keelson.server.config.MemoryPlan;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.storage.mvcc.CacheStats;

/** {@code keelson_value_cache_*}. The counters restart when a snapshot replaces the store. */
record CacheMeters(LiveStore store, ServerConfig config) {
  void register(MetricFamilies families) {
    families.gauge(
        "keelson_value_cache_bytes",
        "Memory that the value cache uses, in bytes.",
        () -> stats().bytes());
    families.gauge(
        "keelson_value_cache_limit_bytes",
        "Memory that the value cache may use, in bytes.",
        () -> stats().limitBytes());
    families.gauge(
        "keelson_value_cache_needed_bytes",
        "Estimated memory for a value cache that holds all keys, in bytes.",
        () -> store.current().neededCacheBytes());
    var plan = MemoryPlan.ofThisProcess(Runtime.getRuntime().maxMemory());
    families.gauge(
        "keelson_memory_recommended_bytes",
        "Value of --memory-bytes at which the value cache would hold all keys.",
        () -> plan.totalBytesFor(store.current().neededCacheBytes(), config));
    families.counter(
        "keelson_value_cache_hits_total",
        "Values that were read from the value cache.",
        () -> stats().hits());
    families.counter(
        "keelson_value_cache_misses_total",
        "Values that were read from RocksDB instead. Excludes old versions and values"
            + " above 128 KiB, which are never cached.",
        () -> stats().misses());
  }

  private CacheStats stats() {
    return store.current().cacheStats();
  }
}
