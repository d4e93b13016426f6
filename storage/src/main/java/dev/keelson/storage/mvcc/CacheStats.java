package dev.keelson.storage.mvcc;

/**
 * The size and use of a store's value cache.
 *
 * @param hits values that were read from the cache
 * @param misses values that were read from the engine, although a larger cache could hold them
 */
public record CacheStats(long limitBytes, long bytes, long hits, long misses) {}
