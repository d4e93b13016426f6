package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Coordination;
import dev.keelson.client.Deadline;
import dev.keelson.client.Get;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A distributed FIFO queue. Elements are ordered by when the store accepted them, and each element
 * is delivered to one consumer. This class is thread-safe.
 *
 * <p>If {@link #add} throws {@link dev.keelson.client.IndefiniteException}, the element may have
 * been added. If {@link #poll} or {@link #take} throws it, the first element may have been removed
 * and is then lost. An element that the codec rejects is also removed, so that it cannot block the
 * queue. If you cannot lose elements, use {@link AcknowledgedQueue}.
 *
 * <p>Every removal scans the whole queue, so the queue suits thousands of elements, not millions.
 *
 * @param <T> the type of the elements
 */
public final class DistributedQueue<T> {
  private final KeelsonClient client;
  private final Bytes prefix;
  private final Codec<T> codec;
  private final KeyPermission reading;

  /** Creates a queue under the prefix {@code name/}, without contacting the cluster. */
  public DistributedQueue(KeelsonClient client, String name, Codec<T> codec) {
    this.client = client;
    this.prefix = Bytes.of(name + "/");
    this.codec = requireNonNull(codec, "codec");
    this.reading = KeyPermission.read(client, KeyRange.prefix(prefix));
  }

  /**
   * Adds an element to the end of the queue.
   *
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link
   *     dev.keelson.client.Kv} for the outcome
   */
  public void add(T element) {
    Bytes key = ElementId.nextKey(client.kv(), prefix, reading);
    if (!client.kv().putIfAbsent(key, codec.encode(element))) {
      throw new IllegalStateException(
          "failed to add the element: its random key already exists: " + key);
    }
  }

  /**
   * Removes and returns the first element, or returns an empty optional if the queue is empty. An
   * interrupt does not cancel a removal in progress.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt before a removal
   *     is sent
   * @throws IndefiniteException if a removal times out, in which case the element may be lost
   */
  public Optional<T> poll() {
    while (true) {
      Optional<KeyValue> first = first(client);
      if (first.isEmpty() || remove(first.get())) {
        return first.map(kv -> codec.decode(kv.value()));
      }
    }
  }

  /**
   * Removes and returns the first element, waiting for one if necessary, also through an outage.
   * Returns an empty optional if the timeout expires first. If the thread is interrupted while an
   * element is being removed, returns that element and leaves the interrupt status set.
   *
   * @throws InterruptedException if the thread is interrupted before a removal, which leaves the
   *     queue unchanged
   * @throws IndefiniteException if a removal exceeds the client's call timeout, in which case the
   *     element may be lost
   */
  public Optional<T> take(Duration limit) throws InterruptedException {
    Coordination.Step<Supplier<T>> take =
        attempt -> {
          attempt.retryOnChange(KeyRange.prefix(prefix));
          try {
            Optional<KeyValue> first = first(attempt.client());
            while (first.isPresent() && !remove(first.get())) {
              first = first(attempt.client());
            }
            return first.map(kv -> () -> codec.decode(kv.value()));
          } catch (IndefiniteException e) {
            // Thrown outside the step, because a retry would hide the loss of the element.
            return Optional.of(
                () -> {
                  throw e;
                });
          }
        };
    return client
        .coordination()
        .await("queue " + prefix, Deadline.in(limit), take)
        .map(Supplier::get);
  }

  /** An interrupt must not cancel the delete, which would leave its outcome unknown. */
  private boolean remove(KeyValue element) {
    return client.coordination().uninterruptibly(() -> client.kv().deleteIfUnchanged(element));
  }

  /**
   * Returns the number of elements in the queue.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt
   */
  public long size() {
    return client.kv().run(Get.range(KeyRange.prefix(prefix)).countOnly()).count();
  }

  private Optional<KeyValue> first(KeelsonClient view) {
    Get all = Get.range(KeyRange.prefix(prefix));
    return view.kv().run(all.ascendingBy(Get.Order.CREATE_REVISION).limit(1)).first();
  }
}
