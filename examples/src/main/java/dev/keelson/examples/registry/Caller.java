package dev.keelson.examples.registry;

import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.recipe.ServiceRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Selects the registered instances of a service in round-robin order. This class is thread-safe.
 */
public final class Caller implements AutoCloseable {
  private final Cache<String> instances;
  private final AtomicInteger turn = new AtomicInteger();

  /**
   * Starts watching the service's instances. Selecting an instance then needs no network request.
   */
  public Caller(KeelsonClient client, String service) {
    this.instances =
        new ServiceRegistry<>(client, "services", Codec.UTF8).discover(service).start();
  }

  /** Returns the next address, or an empty optional if no instance is registered. */
  public Optional<String> next() {
    var addresses = addresses();
    return addresses.isEmpty()
        ? Optional.empty()
        : Optional.of(addresses.get(Math.floorMod(turn.getAndIncrement(), addresses.size())));
  }

  /** Returns all registered addresses, ordered by instance name. */
  public List<String> addresses() {
    return List.copyOf(instances.snapshot().values());
  }

  @Override
  public void close() {
    instances.close();
  }
}
