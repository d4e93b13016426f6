package dev.keelson.testkit.soak;

import dev.keelson.client.KeptLease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Knows since when the cluster has had no fault and the JVM no long pause, and collects the
 * failures that may not happen then. Thread-safe.
 */
final class Health implements AutoCloseable {
  private static final long BEAT_NANOS = Duration.ofMillis(50).toNanos();
  private static final long STANDSTILL_NANOS = Duration.ofMillis(750).toNanos();

  private final AtomicLong disturbed = new AtomicLong(System.nanoTime());
  private final List<String> faults = new CopyOnWriteArrayList<>();
  private final AtomicLong lostLeases = new AtomicLong();
  private volatile boolean troubled;
  private volatile boolean closed;

  Health() {
    var _ = Thread.ofPlatform().name("soak-pulse").start(this::beat);
  }

  private void beat() {
    long last = System.nanoTime();
    while (!closed) {
      LockSupport.parkNanos(BEAT_NANOS);
      long now = System.nanoTime();
      if (now - last > STANDSTILL_NANOS) {
        disturb();
      }
      last = now;
    }
  }

  /** Runs code that injects faults, and may take longer than a lease lives. */
  void during(Runnable trouble) {
    troubled = true;
    trouble.run();
    disturb();
    troubled = false;
  }

  private void disturb() {
    disturbed.set(System.nanoTime());
  }

  /** Reports the loss of a lease that a healthy cluster should have kept. */
  void follow(KeptLease lease) {
    var _ =
        lease
            .ended()
            .thenAccept(
                how -> {
                  if (how == KeptLease.End.GONE || how == KeptLease.End.NOT_RENEWED) {
                    lost(lease, how);
                  }
                });
  }

  private void lost(KeptLease lease, KeptLease.End how) {
    lostLeases.incrementAndGet();
    long healthy = troubled ? 0 : System.nanoTime() - disturbed.get();
    if (healthy > lease.ttl().toNanos()) {
      fault(
          "lease %x of %s was lost (%s) after %s of health"
              .formatted(lease.id(), lease.ttl(), how, Duration.ofNanos(healthy)));
    }
  }

  void fault(String what) {
    faults.add(what);
  }

  List<String> faults() {
    return List.copyOf(faults);
  }

  /** All lost leases, also those lost because of a fault. */
  long lostLeases() {
    return lostLeases.get();
  }

  @Override
  public void close() {
    closed = true; // its thread ends within a beat
  }
}
