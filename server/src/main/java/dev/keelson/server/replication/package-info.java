/** Replication: the loop that drives the Raft core, the peer transport and snapshot transfer. */
@NullMarked
package dev.keelson.server.replication;

import org.jspecify.annotations.NullMarked;
