/**
 * Calls as spans of OpenTelemetry, sent to a collector (OP42). The only package that knows that
 * library, whose classes are not loaded unless tracing is switched on.
 */
@NullMarked
package dev.keelson.server.observability.tracing;

import org.jspecify.annotations.NullMarked;
