package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Deadline;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Kv;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import dev.keelson.client.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A distributed FIFO queue that keeps each element until a consumer acknowledges it. This class is
 * thread-safe. Create it once and share it between the consumers of a process, because it reuses
 * leases.
 *
 * <p>A consumer claims an element under a lease. If it closes the {@link Delivery} without an
 * acknowledgement, crashes or loses the lease, the element is delivered again. Processing must
 * therefore be idempotent, or write through {@link Delivery#acknowledge(Txn)}. An element that the
 * codec rejects moves to {@link #undecodable}. Later elements overtake one that waits for its
 * {@linkplain #withRetryDelay retry}.
 *
 * <pre>{@code
 * try (var delivery = queue.take()) {
 *   send(delivery.element());
 *   delivery.acknowledge();
 * }
 * }</pre>
 *
 * @param <T> the type of the elements
 */
public final class AcknowledgedQueue<T> {
  private static final int MAX_DELIVERY_LIMIT = 1_000;

  private final QueueClaims claims;
  private final QueueKeys keys;
  private final Kv kv;
  private final Codec<T> codec;
  private final RetryPolicy policy;

  /** Creates a queue that delivers an element again 15 seconds after its consumer has crashed. */
  public AcknowledgedQueue(KeelsonClient client, String name, Codec<T> codec) {
    this(client, name, codec, Contender.DEFAULT_TTL);
  }

  /** Creates a queue that delivers an element again {@code ttl} after its consumer has crashed. */
  public AcknowledgedQueue(KeelsonClient client, String name, Codec<T> codec, Duration ttl) {
    this(
        new QueueClaims(
            requireNonNull(client, "client"), QueueKeys.of(name), Contender.checkTtl(ttl)),
        requireNonNull(codec, "codec"),
        RetryPolicy.DEFAULT);
  }

  private AcknowledgedQueue(QueueClaims claims, Codec<T> codec, RetryPolicy policy) {
    this.claims = claims;
    this.keys = claims.keys;
    this.kv = claims.client.kv();
    this.codec = codec;
    this.policy = policy;
  }

  /**
   * Returns a copy that delays an element whose delivery was closed without an acknowledgement. The
   * delay starts at {@code first}, and doubles with each delivery up to {@code max}. Zero is
   * followed by two seconds. The defaults are zero and one minute. A delay is rounded up like the
   * TTL of a lease.
   *
   * @throws IllegalArgumentException if a delay is negative or above 365 days, or {@code first}
   *     exceeds {@code max}
   */
  public AcknowledgedQueue<T> withRetryDelay(Duration first, Duration max) {
    if (RetryPolicy.checkDelay(first).compareTo(RetryPolicy.checkDelay(max)) > 0) {
      throw new IllegalArgumentException(
          "the first retry delay " + first + " exceeds the maximum " + max);
    }
    return new AcknowledgedQueue<>(
        claims, codec, new RetryPolicy(first, max, policy.maxDeliveries()));
  }

  /**
   * Returns a copy that moves an element to {@link #failed} after this many deliveries without an
   * acknowledgement, including those that ended in a crash. By default, there is no limit.
   *
   * @throws IllegalArgumentException if the count is not between 1 and 1,000
   */
  public AcknowledgedQueue<T> withMaxDeliveries(int count) {
    if (count < 1 || count > MAX_DELIVERY_LIMIT) {
      throw new IllegalArgumentException(
          "maximum deliveries must be between 1 and " + MAX_DELIVERY_LIMIT + ": " + count);
    }
    return new AcknowledgedQueue<>(
        claims, codec, new RetryPolicy(policy.firstDelay(), policy.maxDelay(), count));
  }

  /**
   * Adds an element.
   *
   * @throws dev.keelson.client.IndefiniteException if the element may have been added. To add it
   *     exactly once, use {@link #prepareAdd}
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link Kv} for
   *     the outcome
   */
  public void add(T element) {
    Bytes value = codec.encode(element);
    long unused = kv.put(nextKey(), value);
  }

  /**
   * Returns an operation that adds an element as part of a {@link Txn}, also in {@link
   * Ownership#run} and {@link Delivery#acknowledge(Txn)}. This call reads from the cluster to
   * determine the element's place in the queue, so execute the operation soon. An interrupt does
   * not cancel the call. A client with another namespace would write the element outside this
   * queue.
   *
   * <p>Executing the operation twice can deliver the element twice. Give the transaction a
   * condition that its own writes make false. You can then repeat it after an {@link
   * dev.keelson.client.IndefiniteException}.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout
   */
  public Put prepareAdd(T element) {
    Bytes value = codec.encode(element);
    Supplier<Bytes> key =
        () -> ElementId.nextKey(kv, keys.elements(), claims.readingElements, claims.lastPrepared);
    try {
      return Put.of(key.get(), value);
    } catch (UnavailableException e) {
      if (!Thread.currentThread().isInterrupted()) {
        throw e;
      }
      // Only after an interrupt, because another thread loses the trace parent.
      return Put.of(claims.client.coordination().uninterruptibly(key), value);
    }
  }

  private Bytes nextKey() {
    return ElementId.nextKey(kv, keys.elements(), claims.readingElements);
  }

  /**
   * Claims the first unclaimed element, waiting as long as necessary, also through an outage. There
   * is no timeout. If the client is closed during a claim, that claim does not count as a delivery.
   *
   * @throws InterruptedException if the thread is interrupted. An element that was being claimed
   *     returns to the queue, and the claim does not count as a delivery. The call waits up to
   *     three seconds for that withdrawal, which then continues in the background
   */
  public Delivery<T> take() throws InterruptedException {
    return take(Deadline.never()).orElseThrow();
  }

  /**
   * As {@link #take()}, but returns an empty optional if the timeout expires first.
   *
   * @throws InterruptedException if the thread is interrupted. An element that was being claimed
   *     returns to the queue, and the claim does not count as a delivery. The call waits up to
   *     three seconds for that withdrawal, which then continues in the background
   */
  public Optional<Delivery<T>> take(Duration limit) throws InterruptedException {
    return take(Deadline.in(limit));
  }

  private Optional<Delivery<T>> take(Deadline deadline) throws InterruptedException {
    for (var held = claims.take(deadline); held.isPresent(); held = claims.take(deadline)) {
      var delivery = deliver(new Settlement(claims, held.get()));
      if (delivery.isPresent()) {
        return delivery;
      }
    }
    return Optional.empty();
  }

  private Optional<Delivery<T>> deliver(Settlement settlement) {
    if (settlement.deliveries() > policy.maxDeliveries()) {
      settlement.close(settlement::fail);
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Delivery<>(settlement, policy, codec.decode(settlement.held().element().value())));
    } catch (RuntimeException e) {
      // Only the class is logged, because the message may quote the value.
      settlement.close(
          () ->
              settlement.setAside(keys.undecodable(), "the codec threw " + e.getClass().getName()));
      return Optional.empty();
    } catch (Error e) {
      settlement.close(() -> settlement.retryAfter(policy.maxDelay()));
      throw e;
    }
  }

  /**
   * Returns the number of unacknowledged elements, including claimed and delayed ones. Elements
   * that were claimed under a full quota count only if the user may read {@code NAME/reserved/}.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt
   */
  public long size() {
    Get waiting = QueueKeys.keysOf(keys.elements()).countOnly();
    Get reserved = QueueKeys.keysOf(keys.reserved()).countOnly();
    return claims.readingReserved.ifGranted(
        () -> {
          TxnResult found = kv.run(Txn.of(waiting, reserved));
          return found.of(waiting).count() + found.of(reserved).count();
        },
        () -> kv.run(waiting).count());
  }

  /**
   * Returns the elements that the codec has rejected, oldest first. They remain in the store until
   * you delete their keys.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt
   */
  public List<KeyValue> undecodable() {
    return list(keys.undecodable());
  }

  /**
   * Returns the dead letters: the elements that were rejected or have reached the limit of
   * deliveries, oldest first. They remain in the store until you {@link #requeue} or delete them.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt
   */
  public List<KeyValue> failed() {
    return list(keys.failed());
  }

  /**
   * Moves an entry of {@link #failed} or {@link #undecodable} to the end of the queue, with a new
   * delivery count.
   *
   * @return {@code false} if the entry has been changed or removed since it was listed
   * @throws IllegalArgumentException if the entry is from neither list
   * @throws dev.keelson.client.InvalidRequestException if the entry is too close to the request
   *     size limit to be moved. Add its element again and delete its key instead
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt; see {@link Kv} for
   *     the outcome
   */
  public boolean requeue(KeyValue entry) {
    Bytes list = entry.key().startsWith(keys.failed()) ? keys.failed() : keys.undecodable();
    if (!entry.key().startsWith(list)) {
      throw new IllegalArgumentException(
          entry.key() + " is not a failed or undecodable element of this queue");
    }
    Txn move = QueueKeys.move(Txn.when(entry.key()).isStill(entry), entry, nextKey());
    return KeyPermission.readWrite(
            claims.client, KeyRange.prefix(list), KeyRange.prefix(keys.elements()))
        .require(() -> kv.run(move).succeeded());
  }

  private List<KeyValue> list(Bytes prefix) {
    var range = KeyRange.prefix(prefix);
    Get all = Get.range(range).ascendingBy(Get.Order.CREATE_REVISION);
    return KeyPermission.read(claims.client, range).require(() -> kv.run(all).keyValues());
  }
}
