package dev.keelson.etcd.store;

import dev.keelson.api.mvccpb.KeyValue;

/**
 * One revision of one key.
 *
 * @param main the revision; one for each write request
 * @param sub the order within it, from 0
 * @param keyValue of a delete, the key alone
 */
public record StoredChange(long main, long sub, boolean delete, KeyValue keyValue) {}
