package dev.keelson.server.api.http;

import java.util.concurrent.atomic.LongAdder;

/** Counts the answers to GET /health. Thread-safe. */
public final class HealthMeasures {
  private final LongAdder healthy = new LongAdder();
  private final LongAdder unhealthy = new LongAdder();

  void answered(boolean isHealthy) {
    (isHealthy ? healthy : unhealthy).increment();
  }

  public long healthy() {
    return healthy.sum();
  }

  public long unhealthy() {
    return unhealthy.sum();
  }
}
