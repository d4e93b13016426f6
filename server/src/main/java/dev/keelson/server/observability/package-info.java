/** Metrics, tracing and the detection of stalled threads. */
@NullMarked
package dev.keelson.server.observability;

import org.jspecify.annotations.NullMarked;
