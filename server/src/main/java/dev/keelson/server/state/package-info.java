/** The replicated state machine: applying committed entries, users and roles, and watches. */
@NullMarked
package dev.keelson.server.state;

import org.jspecify.annotations.NullMarked;
