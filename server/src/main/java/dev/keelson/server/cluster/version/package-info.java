/** Which version of Keelson this is, and which one its cluster speaks. */
@NullMarked
package dev.keelson.server.cluster.version;

import org.jspecify.annotations.NullMarked;
