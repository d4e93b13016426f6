package dev.keelson.client.cache;

import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A builder for {@link Cache}. This class is not thread-safe.
 *
 * @param <V> the type of the values
 */
public final class CacheBuilder<V> {
  final KeelsonClient client;
  final KeyRange range;
  final Codec<V> codec;
  final Map<String, Function<V, Collection<String>>> indexes = new LinkedHashMap<>();
  final List<CacheListener<V>> listeners = new ArrayList<>();

  CacheBuilder(KeelsonClient client, KeyRange range, Codec<V> codec) {
    this.client = client;
    this.range = range;
    this.codec = codec;
  }

  /**
   * Adds a secondary index, which you can query with {@link Cache#lookup}.
   *
   * @param terms a function that returns the index terms of a value; it must be deterministic and
   *     must not throw
   */
  public CacheBuilder<V> index(String name, Function<V, Collection<String>> terms) {
    indexes.put(name, terms);
    return this;
  }

  /** Adds a listener, which receives the initial keys and all later changes. */
  public CacheBuilder<V> listener(CacheListener<V> listener) {
    listeners.add(listener);
    return this;
  }

  /**
   * Loads the range, calls the listeners for the existing keys, and returns a cache that watches
   * for changes. The call timeout applies to each request.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt, in which case no
   *     cache is started
   */
  public Cache<V> start() {
    var cache = new Cache<V>(this);
    cache.start();
    return cache;
  }
}
