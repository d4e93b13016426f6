/** Collects the effects of one step of the Raft core. */
@NullMarked
package dev.keelson.raft.step;

import org.jspecify.annotations.NullMarked;
