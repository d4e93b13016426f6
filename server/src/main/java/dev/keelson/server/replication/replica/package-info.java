/** The single thread that drives the Raft core, and the proposals and reads that wait for it. */
@NullMarked
package dev.keelson.server.replication.replica;

import org.jspecify.annotations.NullMarked;
