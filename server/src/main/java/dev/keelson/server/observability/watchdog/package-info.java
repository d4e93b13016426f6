/** Detects stalled worker threads and network I/O threads. */
@NullMarked
package dev.keelson.server.observability.watchdog;

import org.jspecify.annotations.NullMarked;
