/**
 * The Raft log: tracks which entries are durable, committed and applied, and finds where two logs
 * diverge.
 */
@NullMarked
package dev.keelson.raft.log;

import org.jspecify.annotations.NullMarked;
