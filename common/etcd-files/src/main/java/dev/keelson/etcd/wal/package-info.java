/** Reads the WAL of an etcd member, which may hold writes that its database does not have yet. */
@NullMarked
package dev.keelson.etcd.wal;

import org.jspecify.annotations.NullMarked;
