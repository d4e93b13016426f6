/** Linearizable reads that bypass the log (ReadIndex, section 6.4 of the Raft dissertation). */
@NullMarked
package dev.keelson.raft.read;

import org.jspecify.annotations.NullMarked;
