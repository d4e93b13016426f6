package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Get;
import dev.keelson.client.GetResult;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.WatchSpec;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * A distributed FIFO queue. Elements are ordered by when the store accepted them, and each element
 * is delivered to one consumer. This class is thread-safe.
 *
 * <p>If {@link #add} throws {@link dev.keelson.client.IndefiniteException}, the element may have
 * been added. If {@link #poll} or {@link #take} throws it, the first element may have been removed
 * and is then lost. An element that the codec rejects is also removed, so that it cannot block the
 * queue. If you cannot lose elements, store them elsewhere until they are processed.
 *
 * <p>Every removal scans the whole queue, so the queue suits thousands of elements, not millions.
 *
 * @param <T> the type of the elements
 */
public final class DistributedQueue<T> {
  private final KeelsonClient client;
  private final Bytes prefix;
  private final Codec<T> codec;

  public DistributedQueue(KeelsonClient client, String name, Codec<T> codec) {
    this.client = client;
    this.prefix = Bytes.of(name + "/");
    this.codec = codec;
  }

  public void add(T element) {
    Bytes key = prefix.plus(UUID.randomUUID().toString());
    if (!client.kv().putIfAbsent(key, codec.encode(element))) {
      throw new IllegalStateException(
          "failed to add the element: its random key already exists: " + key);
    }
  }

  /** Removes and returns the first element, or returns an empty optional if the queue is empty. */
  public Optional<T> poll() {
    while (true) {
      Optional<KeyValue> first = look().first();
      if (first.isEmpty()) {
        return Optional.empty();
      }
      if (client.kv().deleteIfUnchanged(first.get())) {
        return first.map(kv -> codec.decode(kv.value()));
      }
    }
  }

  /**
   * Removes and returns the first element, waiting for one if necessary. Returns an empty optional
   * if the timeout expires first.
   */
  public Optional<T> take(Duration limit) throws InterruptedException {
    Deadline deadline = Deadline.in(limit);
    while (true) {
      GetResult seen = look();
      Optional<KeyValue> first = seen.first();
      if (first.isEmpty()) {
        if (deadline.isOver()) {
          return Optional.empty();
        }
        var addition =
            WatchSpec.of(KeyRange.prefix(prefix))
                .fromRevision(seen.revision() + 1)
                .withoutDeletes();
        NextChange.await(client, addition, UnaryOperator.identity(), deadline);
      } else if (client.kv().deleteIfUnchanged(first.get())) {
        return first.map(kv -> codec.decode(kv.value()));
      }
    }
  }

  /** Returns the number of elements in the queue. */
  public long size() {
    return client.kv().run(Get.range(KeyRange.prefix(prefix)).countOnly()).count();
  }

  private GetResult look() {
    return client
        .kv()
        .run(Get.range(KeyRange.prefix(prefix)).ascendingBy(Get.Order.CREATE_REVISION).limit(1));
  }
}
