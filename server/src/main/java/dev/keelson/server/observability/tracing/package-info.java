/**
 * Exports requests as OpenTelemetry spans (OP42). Only this package uses that library, whose
 * classes are loaded only if tracing is enabled.
 */
@NullMarked
package dev.keelson.server.observability.tracing;

import org.jspecify.annotations.NullMarked;
