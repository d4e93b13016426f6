/**
 * Creates a member's data directory from a snapshot, a backup or the data directory of a stopped
 * etcd member. The result is equivalent to a member that has installed a snapshot.
 */
@NullMarked
package dev.keelson.server.bootstrap.restore;

import org.jspecify.annotations.NullMarked;
