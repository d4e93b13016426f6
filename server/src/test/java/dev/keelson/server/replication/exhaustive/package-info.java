/**
 * All behaviors of three replicas within a small scope: the real replica loop and Raft core, around
 * models of the WAL, the store and the network. See docs/internals/testing.md.
 */
@NullMarked
package dev.keelson.server.replication.exhaustive;

import org.jspecify.annotations.NullMarked;
