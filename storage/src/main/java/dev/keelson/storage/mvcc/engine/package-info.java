/**
 * An ordered key-value engine with column families, atomic batches and snapshots, which is flushed
 * later than the WAL. Production uses RocksDB. Simulations and embedded members use an in-memory
 * tree.
 */
@NullMarked
package dev.keelson.storage.mvcc.engine;

import org.jspecify.annotations.NullMarked;
