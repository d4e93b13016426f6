package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A fair distributed semaphore, which limits the number of concurrent owners and grants permits in
 * request order. This class is thread-safe.
 *
 * <p>All users of a semaphore must specify the same number of permits. A session can hold one
 * permit. Every release wakes all waiting processes, so the semaphore suits tens of waiters.
 * Failures are handled as in {@link FencedMutex}.
 */
public final class Semaphore {
  private final Bytes prefix;
  private final int permits;
  private final QueuedSession queued;

  public Semaphore(KeelsonClient client, KeptLease session, String name, int permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("number of permits must be positive: " + permits);
    }
    this.prefix = Bytes.of(name + "/");
    this.permits = permits;
    this.queued =
        new QueuedSession(client, session, prefix, prefix.plus(QueuedSession.hex(session)));
  }

  public Ownership acquire() throws InterruptedException {
    return queued.enter(QueuedSession.mark(), this::full, Deadline.never()).orElseThrow();
  }

  public Optional<Ownership> tryAcquire(Duration limit) throws InterruptedException {
    return queued.enter(QueuedSession.mark(), this::full, Deadline.in(limit));
  }

  private Optional<KeyRange> full(List<KeyValue> earlier) {
    return earlier.size() < permits ? Optional.empty() : Optional.of(KeyRange.prefix(prefix));
  }
}
