/**
 * The write-ahead log (WAL) that stores the Raft log: segments of checksummed records, with crash
 * recovery.
 */
@NullMarked
package dev.keelson.storage.wal;

import org.jspecify.annotations.NullMarked;
