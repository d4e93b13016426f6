/** The leader's view of each follower's progress, and flow control for in-flight entries. */
@NullMarked
package dev.keelson.raft.replication;

import org.jspecify.annotations.NullMarked;
