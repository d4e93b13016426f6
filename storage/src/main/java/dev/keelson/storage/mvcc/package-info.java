/**
 * The MVCC store: every version of every key, in an ordered engine that is flushed later than the
 * WAL.
 *
 * <p>The store uses four column families:
 *
 * <pre>
 * CHANGES  main, sub                    type, KeyValue as on the wire
 * HISTORY  key, ~main, ~sub             revisions, version, lease, size, checksum; empty: a delete
 * LATEST   key                          main, sub, and the same, of the version visible now
 * META     name                         applied position, R, C, sums; what the server keeps
 * </pre>
 *
 * Each value is stored once, in revision order, and is not rewritten while it is live. Watch
 * catch-up, HashKV and compaction therefore read sequentially. The two indexes stay small
 * regardless of value size, so counting, filtering and paging read no values, and one filtered
 * lookup in LATEST shows whether a key exists.
 */
@NullMarked
package dev.keelson.storage.mvcc;

import org.jspecify.annotations.NullMarked;
