package dev.keelson.storage.mvcc;

/**
 * Sizes of the store.
 *
 * @param bytesOnDisk allocated files, but at least {@code bytesInUse} (Status.dbSize)
 * @param bytesInUse of all stored versions (Status.dbSizeInUse, the quota)
 * @param keys visible keys, exact
 * @param keyBytes encoded size of the visible keys with their values, exact
 */
public record StoreStats(long bytesOnDisk, long bytesInUse, long keys, long keyBytes) {}
