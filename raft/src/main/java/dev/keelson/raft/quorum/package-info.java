/** Quorum calculations for simple and joint majorities. Stateless and free of side effects. */
@NullMarked
package dev.keelson.raft.quorum;

import org.jspecify.annotations.NullMarked;
