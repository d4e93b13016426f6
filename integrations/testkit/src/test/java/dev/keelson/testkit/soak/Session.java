package dev.keelson.testkit.soak;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import java.time.Duration;
import java.util.Optional;

/** One program's lease, replaced by a new one when it is lost. */
final class Session implements AutoCloseable {
  /** Longer than an election, and shorter than the time without faults in a round. */
  static final Duration TTL = Duration.ofSeconds(6);

  private final KeelsonClient client;
  private final Health health;
  private Optional<KeptLease> current = Optional.empty();

  Session(KeelsonClient client, Health health) {
    this.client = client;
    this.health = health;
  }

  KeelsonClient client() {
    return client;
  }

  synchronized KeptLease lease() {
    if (current.filter(KeptLease::isAlive).isEmpty()) {
      var lease = client.leases().keep(TTL);
      health.follow(lease);
      current = Optional.of(lease);
    }
    return current.orElseThrow();
  }

  @Override
  public synchronized void close() {
    current.ifPresent(KeptLease::close);
    current = Optional.empty();
  }
}
