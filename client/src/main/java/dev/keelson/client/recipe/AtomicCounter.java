package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;

/**
 * A distributed counter, stored as decimal text, with an initial value of 0. This class is
 * thread-safe.
 *
 * <p>Additions are retried under contention. An addition that throws {@link
 * dev.keelson.client.IndefiniteException} may have been applied, at most once. To avoid counting
 * twice, read the counter before you retry, or count distinct keys instead.
 */
public final class AtomicCounter {
  private final KeelsonClient client;
  private final Bytes key;

  public AtomicCounter(KeelsonClient client, String name) {
    this.client = client;
    this.key = Bytes.of(name);
  }

  public long get() {
    return client.kv().get(key).map(kv -> Codec.LONG.decode(kv.value())).orElse(0L);
  }

  /**
   * Atomically adds to the counter and returns the new value.
   *
   * @throws ArithmeticException if the result overflows, in which case the counter is unchanged
   */
  public long add(long delta) {
    Bytes sum =
        client
            .kv()
            .update(
                key,
                before ->
                    Codec.LONG.encode(
                        Math.addExact(before.map(Codec.LONG::decode).orElse(0L), delta)));
    return Codec.LONG.decode(sum);
  }
}
