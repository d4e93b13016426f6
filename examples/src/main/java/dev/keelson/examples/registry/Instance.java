package dev.keelson.examples.registry;

import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.LeasedKey;
import dev.keelson.client.recipe.ServiceRegistry;
import java.time.Duration;

/** An instance of a service, which is registered as long as it is running. */
public final class Instance implements AutoCloseable {
  private final KeelsonClient client;
  private final LeasedKey listing;

  /**
   * Registers the instance.
   *
   * @param client a dedicated client, which is closed with the instance
   * @param ttl how long the instance remains registered after a crash
   */
  public Instance(KeelsonClient client, String service, String name, String address, Duration ttl) {
    this.client = client;
    this.listing =
        new ServiceRegistry<>(client, "services", Codec.UTF8).register(service, name, address, ttl);
  }

  /** Simulates a crash, without deregistering. */
  public void crash() {
    client.close();
  }

  /** Deregisters the instance and closes its client. */
  @Override
  public void close() {
    listing.close();
    client.close();
  }
}
