package dev.keelson.client;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A view of {@link Kv} that converts keys and values to and from application types. This class is
 * thread-safe.
 *
 * @param <K> the type of the keys, which are ordered by their encoded bytes
 * @param <V> the type of the values; {@link #compareAndSet} requires equal values to have equal
 *     encodings
 */
public final class TypedKv<K, V> {
  private final Kv kv;
  private final Codec<K> keys;
  private final Codec<V> values;

  TypedKv(Kv kv, Codec<K> keys, Codec<V> values) {
    this.kv = kv;
    this.keys = keys;
    this.values = values;
  }

  public Optional<V> get(K key) {
    return kv.get(keys.encode(key)).map(found -> values.decode(found.value()));
  }

  /** Sets the value of a key and returns the revision of the write. */
  public long put(K key, V value) {
    return kv.put(keys.encode(key), values.encode(value));
  }

  public boolean delete(K key) {
    return kv.delete(keys.encode(key));
  }

  public boolean putIfAbsent(K key, V value) {
    return kv.putIfAbsent(keys.encode(key), values.encode(value));
  }

  public boolean compareAndSet(K key, V expected, V value) {
    return kv.compareAndSet(keys.encode(key), values.encode(expected), values.encode(value));
  }

  /** Returns a stream that reads a range in batches at one revision, like {@link Kv#stream}. */
  public Stream<Map.Entry<K, V>> stream(KeyRange range) {
    return kv.stream(Get.range(range))
        .map(found -> Map.entry(keys.decode(found.key()), values.decode(found.value())));
  }
}
