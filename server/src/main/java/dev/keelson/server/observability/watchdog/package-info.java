/** Detects workers and threads of sockets that are alive but make no progress. */
@NullMarked
package dev.keelson.server.observability.watchdog;

import org.jspecify.annotations.NullMarked;
