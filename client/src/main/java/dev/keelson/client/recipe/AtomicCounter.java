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

  public AtomicCounter(KeelsonClient client, String name) {
    this.numbers = client.kv().typed(Codec.BYTES, Codec.LONG);
    this.key = Bytes.of(name);
  }

  public long get() {
    return numbers.get(key).orElse(0L);
  }

  /**
   * Atomically adds to the counter and returns the new value.
   *
   * @throws ArithmeticException if the result overflows, in which case the counter is unchanged
   */
  public long add(long delta) {
    return numbers.update(key, before -> Math.addExact(before.orElse(0L), delta));
  }
}
