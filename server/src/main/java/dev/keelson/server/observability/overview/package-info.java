/** The state, events and load of all members, for the console. */
@NullMarked
package dev.keelson.server.observability.overview;

import org.jspecify.annotations.NullMarked;
