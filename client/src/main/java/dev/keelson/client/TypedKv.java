package dev.keelson.client;

import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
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

  /**
   * Returns the decoded value, or an empty optional if the key does not exist.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public Optional<V> get(K key) {
    return kv.get(keys.encode(key)).map(this::valueOf);
  }

  /**
   * Sets the value of a key and returns the revision of the write.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public long put(K key, V value) {
    return kv.put(keys.encode(key), values.encode(value));
  }

  /**
   * Deletes a key and returns {@code true} if the key existed.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean delete(K key) {
    return kv.delete(keys.encode(key));
  }

  /**
   * Creates a key if it does not exist, and returns whether the key was created.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean putIfAbsent(K key, V value) {
    return kv.putIfAbsent(keys.encode(key), values.encode(value));
  }

  /**
   * Sets the value if the current value equals {@code expected}, and returns whether it was set.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean compareAndSet(K key, V expected, V value) {
    return kv.compareAndSet(keys.encode(key), values.encode(expected), values.encode(value));
  }

  /**
   * Returns the value with its revision, for {@link #replace} and for transactions.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public Optional<Versioned<V>> getVersioned(K key) {
    return kv.get(keys.encode(key)).map(this::decode);
  }

  /**
   * Sets the value if the key has not been modified since {@code seen} was read.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean replace(Versioned<V> seen, V value) {
    return kv.replace(seen.stored(), values.encode(value));
  }

  /**
   * Deletes the key if it has not been modified since {@code seen} was read.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean deleteIfUnchanged(Versioned<V> seen) {
    return kv.deleteIfUnchanged(seen.stored());
  }

  /**
   * Atomically applies a function, like {@link Kv#update}, and returns the new value.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public V update(K key, Function<Optional<V>, V> change) {
    Bytes encoded = keys.encode(key);
    Function<Bytes, V> decode = value -> decode(values, encoded, value);
    return decode.apply(
        kv.update(encoded, before -> values.encode(change.apply(before.map(decode)))));
  }

  /** Returns an operation for a transaction that sets the value of a key. */
  public Put putOperation(K key, V value) {
    return Put.of(keys.encode(key), values.encode(value));
  }

  /** Decodes a key-value pair from a transaction or a watch. */
  public Versioned<V> decode(KeyValue stored) {
    return new Versioned<>(stored, valueOf(stored));
  }

  /**
   * Returns a listener for {@link Watches#listen} that passes on each changed key with its new
   * value, or with an empty optional if it was deleted. A value that cannot be decoded ends the
   * watch.
   */
  public WatchListener listener(BiConsumer<K, Optional<Versioned<V>>> consumer) {
    return changes ->
        changes
            .changes()
            .forEach(
                change -> consumer.accept(keyOf(change.key()), change.current().map(this::decode)));
  }

  /**
   * Returns a stream that reads a range in batches at one revision, like {@link Kv#stream}.
   * Consuming the stream throws {@link UnavailableException} on a timeout or an interrupt. The
   * timeout applies to each batch.
   */
  public Stream<Map.Entry<K, V>> stream(KeyRange range) {
    return kv.stream(Get.range(range)).map(found -> Map.entry(keyOf(found.key()), valueOf(found)));
  }

  private K keyOf(Bytes key) {
    return decode(keys, key, key);
  }

  private V valueOf(KeyValue stored) {
    return decode(values, stored.key(), stored.value());
  }

  /** Callers catch their codec's exception, so the key is added to it instead of wrapping it. */
  private static <T> T decode(Codec<T> codec, Bytes key, Bytes encoded) {
    try {
      return codec.decode(encoded);
    } catch (RuntimeException e) {
      e.addSuppressed(
          new IllegalArgumentException("failed to decode the key " + key + " or its value"));
      throw e;
    }
  }
}
