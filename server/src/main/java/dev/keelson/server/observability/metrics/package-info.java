/**
 * The metrics of a member at GET /metrics: one class for each area, which reads the numbers that
 * the stages keep. Nothing here runs between scrapes.
 */
@NullMarked
package dev.keelson.server.observability.metrics;

import org.jspecify.annotations.NullMarked;
