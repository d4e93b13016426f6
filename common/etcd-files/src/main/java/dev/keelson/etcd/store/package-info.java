/**
 * The contents of the buckets in etcd's database: key history, leases, users, roles, alarms and
 * compaction markers.
 */
@NullMarked
package dev.keelson.etcd.store;

import org.jspecify.annotations.NullMarked;
