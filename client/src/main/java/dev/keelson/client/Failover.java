package dev.keelson.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Drives the health checks and connection races of an {@link EndpointPool}, and lets calls leave a
 * bad member. Its timer stops while the client is idle. Thread-safe.
 */
final class Failover {
  private static final Duration TICK = Duration.ofMillis(50);
  private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A call or a stream in progress. */
  interface Traffic {
    /** Runs on the loop. Returns whether it needs another review even if no link changes. */
    boolean review(long now);
  }

  private record Waiter(boolean local, CompletableFuture<Void> over, IoLoop.Timer limit) {}

  private final EndpointPool pool;
  private final IoLoop loop;
  private final Set<Traffic> traffic = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean ticking = new AtomicBoolean();

  // Confined to the loop.
  private final List<Waiter> waiters = new ArrayList<>();
  private long lastFirstCheck;

  Failover(EndpointPool pool, IoLoop loop) {
    this.pool = pool;
    this.loop = loop;
    this.lastFirstCheck = loop.nanoTime() - Endpoint.STAGGER_NANOS;
  }

  void add(Traffic one) {
    if (pool.hasChoice()) {
      traffic.add(one);
      wake();
    }
  }

  void remove(Traffic one) {
    traffic.remove(one);
  }

  /**
   * Whether a call should wait for {@link #search}.
   *
   * @param local whether a member without a leader can serve the call
   */
  boolean needsSearch(boolean local) {
    boolean responds = false;
    boolean unknown = false;
    for (Endpoint endpoint : pool.all()) {
      Link.State state = endpoint.link().state();
      if (state == Link.State.HEALTHY) {
        return false;
      }
      responds |= state == Link.State.UNFIT;
      unknown |= state == Link.State.UNKNOWN;
    }
    return pool.hasChoice() && (unknown || !responds || !local);
  }

  /**
   * Completes when a link is healthy or no check is in progress, but after a second at the latest.
   * The call then uses the best link that there is, which also gives it the reason for a failure.
   */
  CompletableFuture<Void> search(boolean local, long limitNanos) {
    if (!needsSearch(local)) {
      return CompletableFuture.completedFuture(null);
    }
    var over = new CompletableFuture<Void>();
    var limit = Duration.ofNanos(Math.min(limitNanos, LONGEST_WAIT_NANOS));
    Runnable begin =
        () -> {
          waiters.add(new Waiter(local, over, loop.after(limit, () -> over.complete(null))));
          if (waiters.size() == 1 || !needsSearch(local)) {
            advance();
          }
        };
    if (!loop.offer(begin) || pool.isClosed()) {
      over.complete(null);
    }
    return over;
  }

  /** Ends all searches, because their timers end with the loop. */
  void close() {
    loop.later(() -> release(false));
  }

  /** Makes sure that a review follows soon. */
  void wake() {
    if (pool.hasChoice() && !ticking.get() && ticking.compareAndSet(false, true)) {
      loop.after(TICK, this::tick);
    }
  }

  private void tick() {
    ticking.set(false);
    if (pool.isClosed()) {
      return;
    }
    boolean again = reviewLinks();
    long now = loop.nanoTime();
    for (Traffic one : traffic) {
      again |= one.review(now);
    }
    if (again) {
      wake();
    }
  }

  /** Reacts at once to a link that has changed. Runs on the loop. */
  void advance() {
    if (pool.hasChoice() && !pool.isClosed()) {
      boolean unused = reviewLinks();
      wake();
    }
  }

  /** Returns whether the reviews must continue for the sake of waiting calls. */
  private boolean reviewLinks() {
    long now = loop.nanoTime();
    List<Endpoint> all = pool.all();
    all.forEach(Endpoint::settle);
    long healthy = all.stream().filter(one -> one.link().isHealthy()).count();
    boolean urgent = healthy == 0;
    // If several members are unfit, as during an election, new connections would find no better
    // one.
    boolean isGeneral =
        all.stream().filter(one -> one.link().state() == Link.State.UNFIT).count() > 1;
    for (Endpoint one : all) {
      one.link().review(now, urgent);
      if (pool.replacesLinks()) {
        one.race(now, (urgent && !isGeneral) || (healthy == 1 && one.link().isHealthy()));
      }
    }
    // A client's only endpoint is tried without a check, which saves a round trip.
    if (all.size() > 1 || !waiters.isEmpty()) {
      checkNextUnknown(all, now, urgent);
    }
    release(all.stream().anyMatch(Endpoint::isChecking));
    return !waiters.isEmpty();
  }

  /** Connects to the endpoints in their order: after a delay each, or as soon as one has failed. */
  private void checkNextUnknown(List<Endpoint> all, long now, boolean urgent) {
    List<Link> unknown =
        all.stream().map(Endpoint::link).filter(one -> one.state() == Link.State.UNKNOWN).toList();
    boolean due =
        now - lastFirstCheck >= Endpoint.STAGGER_NANOS
            || (urgent && unknown.stream().noneMatch(Link::isChecking));
    for (Link link : unknown) {
      if (due && !link.isChecking()) {
        lastFirstCheck = now;
        link.check();
        return;
      }
    }
  }

  private void release(boolean checking) {
    var released = new ArrayList<Waiter>();
    waiters.removeIf(
        waiter ->
            (!checking || waiter.over().isDone() || !needsSearch(waiter.local()))
                && released.add(waiter));
    for (Waiter waiter : released) {
      waiter.limit().cancel();
      waiter.over().complete(null);
    }
  }
}
