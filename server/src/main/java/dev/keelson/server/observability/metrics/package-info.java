/**
 * Prometheus metrics at GET /metrics, with one class for each area. Values are read on each scrape,
 * and nothing runs between scrapes.
 */
@NullMarked
package dev.keelson.server.observability.metrics;

import org.jspecify.annotations.NullMarked;
