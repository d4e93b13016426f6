/**
 * The log of an etcd member, which holds the writes of which its database is not sure to have all.
 */
@NullMarked
package dev.keelson.etcd.wal;

import org.jspecify.annotations.NullMarked;
