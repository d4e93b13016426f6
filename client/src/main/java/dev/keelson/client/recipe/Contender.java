package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeptLease;
import dev.keelson.client.NotFoundException;
import dev.keelson.client.OwnershipLostException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/** Queues for a lock or an election with a lease of its own, and again after each failure. */
final class Contender {
  static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

  private static final long MIN_CALL_NANOS = Duration.ofSeconds(3).toNanos();
  private static final long MAX_CALL_NANOS = Duration.ofSeconds(15).toNanos();

  private final KeelsonClient client;
  private final String name;
  private final Bytes value;
  private final Duration ttl;

  Contender(KeelsonClient client, String name, Bytes value, Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("lease TTL must be positive: " + ttl);
    }
    this.client = client;
    this.name = name;
    this.value = value;
    this.ttl = ttl;
  }

  /**
   * Returns empty if the deadline passes first.
   *
   * @param released runs once when the returned ownership is closed
   */
  Optional<Ownership> enter(Deadline deadline, Runnable released) throws InterruptedException {
    boolean logged = false;
    do {
      try {
        return attempt(deadline, released);
      } catch (KeelsonException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException("interrupted while waiting for " + name);
        }
        boolean leaseLost = e instanceof OwnershipLostException || e instanceof NotFoundException;
        if (!leaseLost && !Retries.mayHelp(e)) {
          throw e;
        }
        if (!logged) {
          logged = true;
          System.getLogger(Contender.class.getName())
              .log(Level.WARNING, "failed to queue for {0}: {1}", name, e.getMessage());
        }
        Retries.pause();
      }
    } while (!deadline.isOver());
    return Optional.empty();
  }

  private Optional<Ownership> attempt(Deadline deadline, Runnable released)
      throws InterruptedException {
    long callNanos = Math.max(MIN_CALL_NANOS, Math.min(deadline.leftNanos(), MAX_CALL_NANOS));
    var brief = client.within(Duration.ofNanos(callNanos));
    KeptLease session = brief.leases().keep(ttl);
    Runnable release =
        () -> {
          session.close();
          released.run();
        };
    Optional<Ownership> owner = Optional.empty();
    try {
      Bytes prefix = Bytes.of(name + "/");
      owner =
          new QueuedSession(brief, session, prefix, prefix.plus(QueuedSession.hex(session)))
              .enter(new QueuedSession.Mark(value, true), QueuedSession::last, deadline)
              .map(place -> new Ownership(client, session, place.key(), place.token(), release));
      return owner;
    } finally {
      if (owner.isEmpty()) {
        session.close();
      }
    }
  }
}
