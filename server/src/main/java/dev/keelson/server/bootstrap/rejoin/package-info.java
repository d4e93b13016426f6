/** Replaces the ID of a member that lost its data, on that member and on the leader. */
@NullMarked
package dev.keelson.server.bootstrap.rejoin;

import org.jspecify.annotations.NullMarked;
