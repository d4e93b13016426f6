package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.TypedKv;

/**
 * A distributed counter, stored as decimal text, with an initial value of 0. This class is
 * thread-safe.
 *
 * <p>Additions are retried under contention. An addition that throws {@link
 * dev.keelson.client.IndefiniteException} may have been applied, at most once. To avoid counting
 * twice, read the counter before you retry, or count distinct keys instead.
 */
public final class AtomicCounter {
  private final TypedKv<Bytes, Long> numbers;
  private final Bytes key;

  /** Creates a counter that uses the key {@code name}, without contacting the cluster. */
  public AtomicCounter(KeelsonClient client, String name) {
    this.numbers = client.kv().typed(Codec.BYTES, Codec.LONG);
    this.key = Bytes.of(name);
  }

  /**
   * Returns the current value, or 0 if the counter's key does not exist.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt
   */
  public long get() {
    return numbers.get(key).orElse(0L);
  }

  /**
   * Atomically adds to the counter and returns the new value.
   *
   * @throws ArithmeticException if the result overflows, in which case the counter is unchanged
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link
   *     dev.keelson.client.Kv} for the outcome
   */
  public long add(long delta) {
    return numbers.update(key, before -> Math.addExact(before.orElse(0L), delta));
  }
}
