/**
 * What the buckets of etcd's database mean: the history of all keys, leases, users, roles, alarms
 * and the marks of compactions.
 */
@NullMarked
package dev.keelson.etcd.store;

import org.jspecify.annotations.NullMarked;
