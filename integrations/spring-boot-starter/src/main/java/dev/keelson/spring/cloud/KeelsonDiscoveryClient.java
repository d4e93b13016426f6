package dev.keelson.spring.cloud;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import dev.keelson.client.LeasedKey;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.cache.CacheListener;
import dev.keelson.client.recipe.ServiceRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Finds the instances in a {@link ServiceRegistry}. The first lookup loads all services into a
 * cache, and fails if the store is down. Later lookups return the last known instances during an
 * outage. This class is thread-safe.
 */
public final class KeelsonDiscoveryClient implements DiscoveryClient, AutoCloseable {
  private static final String BY_SERVICE = "service";

  private final KeelsonClient client;
  private final String name;
  private final KeyPermission reading;
  private final AtomicBoolean retrying = new AtomicBoolean();
  private volatile Consumer<List<String>> servicesListener = services -> {};
  private volatile boolean closed;
  private final AtomicReference<@Nullable Cache<KeelsonServiceInstance>> cache =
      new AtomicReference<>();

  /**
   * Creates a client for the keys {@code PREFIX/SERVICE/INSTANCE}, without contacting the store.
   */
  public KeelsonDiscoveryClient(KeelsonClient client, String prefix) {
    this.client = client;
    this.name = prefix.endsWith("/") ? prefix.substring(0, prefix.length() - 1) : prefix;
    this.reading = KeyPermission.read(client, KeyRange.prefix(name + "/"));
  }

  /** Registers an instance until the result is closed. See {@link ServiceRegistry#register}. */
  public LeasedKey register(KeelsonServiceInstance instance, Duration ttl) {
    return new ServiceRegistry<>(client, name, KeelsonServiceInstance.CODEC)
        .register(instance.service(), instance.getInstanceId(), instance, ttl);
  }

  /**
   * Sets the listener that gets the names of all services after each change of an instance. It is
   * called only after the first lookup, on the client's executor.
   */
  public void onChange(Consumer<List<String>> listener) {
    servicesListener = listener;
  }

  boolean isLoaded() {
    return cache.get() != null;
  }

  @Override
  public String description() {
    return "Keelson";
  }

  /** The inherited default, which the API comparison would report as a missing method. */
  @Override
  public int getOrder() {
    return DEFAULT_ORDER;
  }

  /** Service IDs ignore case, because they are also host names in URLs. */
  @Override
  public List<ServiceInstance> getInstances(String serviceId) {
    return List.copyOf(instances().lookup(BY_SERVICE, serviceId.toLowerCase(Locale.ROOT)));
  }

  @Override
  public List<String> getServices() {
    return instances().snapshot().values().stream()
        .map(KeelsonServiceInstance::service)
        .distinct()
        .toList();
  }

  /** Without a lock, so that callers do not queue behind a failing first lookup. */
  private Cache<KeelsonServiceInstance> instances() {
    var known = cache.get();
    if (known != null) {
      return known;
    }
    try {
      load();
    } catch (KeelsonException e) {
      // A gateway looks up the services once, and then waits for a change.
      if (!retrying.getAndSet(true)) {
        var unused =
            client.coordination().retryInBackground("load " + name, () -> loadAgain(e), () -> true);
      }
      throw e;
    }
    return instances();
  }

  private void loadAgain(KeelsonException failure) {
    if (closed || isLoaded()) {
      return;
    }
    if (!reading.remainingPause().isZero()) {
      throw failure; // waits for the next retry without a call
    }
    load();
  }

  private void load() {
    var listener =
        new CacheListener<KeelsonServiceInstance>() {
          @Override
          public void complete(long revision) {
            reportServices();
          }
        };
    var builder =
        Cache.of(client, KeyRange.prefix(name + "/"), KeelsonServiceInstance.CODEC)
            .index(BY_SERVICE, instance -> List.of(instance.service().toLowerCase(Locale.ROOT)))
            .listener(listener);
    var loaded = reading.require(builder::start);
    if (!cache.compareAndSet(null, loaded) || closed) {
      loaded.close();
    }
    client.coordination().schedule(Duration.ZERO, this::reportServices);
  }

  private void reportServices() {
    if (isLoaded() && !closed) {
      servicesListener.accept(getServices());
    }
  }

  @Override
  public void close() {
    closed = true;
    var known = cache.get();
    if (known != null) {
      known.close();
    }
  }
}
