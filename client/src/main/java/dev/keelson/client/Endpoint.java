package dev.keelson.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * One {@code host:port} and its current link. A name or a load balancer may lead to several
 * members, so a bad link races against new ones, and the first healthy link is kept. Confined to
 * the loop; thread-safe methods say so.
 */
final class Endpoint {
  /** The delay between the starts of two connections in a race, as in RFC 8305. */
  static final long STAGGER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** So many rivals start without a growing pause. */
  private static final int QUICK_RIVALS = 3;

  private static final int MOST_DOUBLINGS = 6;
  private static final int MOST_URGENT_DOUBLINGS = 3;

  /** While another endpoint serves the calls, a short pause of a member causes no connections. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Limits the new connections if calls fail on every member. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String name;
  private final IntFunction<Link> dialer;
  private final List<Link> rivals = new ArrayList<>();
  private volatile Link link;

  /** Selects the address at which the next link starts. */
  private int dials;

  private boolean racing;
  private int rivalsStarted;
  private long lastStart;

  /**
   * @param dialer creates a link that starts at the address with the given index
   */
  Endpoint(String name, IntFunction<Link> dialer, long now) {
    this.name = name;
    this.dialer = dialer;
    this.lastStart = now - RETRY_NANOS;
    this.link = dialer.apply(0);
  }

  /** Thread-safe. */
  String name() {
    return name;
  }

  /** Thread-safe. */
  Link link() {
    return link;
  }

  /** Whether a check is in progress that may show the endpoint to be healthy. */
  boolean isChecking() {
    return link.isChecking() || !rivals.isEmpty();
  }

  /** Replaces a bad link if a rival is healthy, and closes the rivals that have lost. */
  void settle() {
    racing &= !link.isHealthy();
    for (Link rival : List.copyOf(rivals)) {
      boolean wanted = link.isBad() || link.isUnreliable();
      if (rival.isHealthy() && wanted) {
        link.drain();
        link = rival;
        racing = false;
        rivals.remove(rival);
      } else if (!rival.isChecking() || !wanted) {
        rival.close();
        rivals.remove(rival);
      }
    }
  }

  /**
   * Starts another rival, if one is due.
   *
   * @param urgent whether no other endpoint is healthy
   */
  void race(long now, boolean urgent) {
    if (!link.isBad()) {
      if (urgent && link.isHealthy() && link.isUnreliable() && now - lastStart >= RETRY_NANOS) {
        startRival(now);
      }
      return;
    }
    if (!racing) {
      racing = true;
      rivalsStarted = 0;
      lastStart = now;
    }
    if (now - lastStart >= pause(urgent)) {
      // A member that has just recovered responds first on the connection that it already has.
      link.check();
      startRival(now);
    }
  }

  private void startRival(long now) {
    lastStart = now;
    rivalsStarted++;
    Link rival = dialer.apply(++dials);
    rivals.add(rival);
    rival.check();
  }

  private long pause(boolean urgent) {
    if (!urgent) {
      return Math.max(GRACE_NANOS, STAGGER_NANOS << Math.min(rivalsStarted, MOST_DOUBLINGS));
    }
    int doublings = Math.max(0, Math.min(rivalsStarted - QUICK_RIVALS, MOST_URGENT_DOUBLINGS));
    return rivalsStarted == 0 ? 0 : STAGGER_NANOS << doublings;
  }

  /** Closes the links after the application's calls have finished. */
  void drain() {
    link.drain();
    rivals.forEach(Link::close);
  }

  @Override
  public String toString() {
    return name;
  }
}
