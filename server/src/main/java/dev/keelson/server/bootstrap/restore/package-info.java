/**
 * Makes a member's data directory out of etcd's data: a snapshot file, or what a stopped etcd has
 * left. It then holds what a member has that once installed a snapshot.
 */
@NullMarked
package dev.keelson.server.bootstrap.restore;

import org.jspecify.annotations.NullMarked;
