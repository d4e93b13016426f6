package dev.keelson.client.recipe;

import dev.keelson.client.Deadline;
import dev.keelson.client.Leases;
import dev.keelson.client.NotFoundException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/**
 * Shares one lease between the equal, long retry delays that begin within a second. Thread-safe.
 */
final class DelayLeases {
  private static final Duration MIN_SHARED_DELAY = Duration.ofMinutes(1);
  private static final Duration SHARING_TIME = Duration.ofSeconds(1);

  private final Leases leases;
  private final Map<Duration, Shared> byDelay = new ConcurrentHashMap<>();

  private record Shared(long lease, Deadline end) {}

  DelayLeases(Leases leases) {
    this.leases = leases;
  }

  /** Passes a lease that nobody renews, and that lasts at least as long as the delay. */
  void use(Duration delay, LongConsumer action) {
    if (delay.compareTo(MIN_SHARED_DELAY) < 0) {
      action.accept(leases.grant(delay).id());
      return;
    }
    byDelay.values().removeIf(shared -> shared.end.isOver());
    Shared known = byDelay.get(delay);
    if (known != null) {
      try {
        action.accept(known.lease);
        return;
      } catch (NotFoundException revoked) {
        byDelay.remove(delay, known);
      }
    }
    var end = Deadline.in(SHARING_TIME);
    long lease = leases.grant(delay.plus(SHARING_TIME)).id();
    byDelay.put(delay, new Shared(lease, end));
    action.accept(lease);
  }
}
