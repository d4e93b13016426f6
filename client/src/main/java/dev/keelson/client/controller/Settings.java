package dev.keelson.client.controller;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The settings that all terms of a controller share. */
record Settings<V>(
    KeelsonClient client,
    Bytes prefix,
    Codec<V> codec,
    Reconciler<V> reconciler,
    List<Watched> watched,
    int workers,
    Timing timing) {

  record Timing(
      Duration resync, Duration firstBackoff, Duration maxBackoff, Optional<Duration> timeout) {}

  /**
   * A secondary watch.
   *
   * @param owners returns the keys to reconcile when a watched key changes
   * @param affectsAll whether a change reconciles all keys instead
   */
  record Watched(Bytes prefix, Function<KeyValue, Collection<String>> owners, boolean affectsAll) {}
}
