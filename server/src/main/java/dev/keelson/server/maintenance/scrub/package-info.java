/** Periodically reads the WAL and the store to detect corruption early. */
@NullMarked
package dev.keelson.server.maintenance.scrub;

import org.jspecify.annotations.NullMarked;
