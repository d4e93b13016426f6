package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.LeasedKey;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.cache.CacheBuilder;
import java.time.Duration;

/**
 * A registry for service discovery. An instance is registered as long as its process is running.
 * This class is thread-safe.
 *
 * <p>A crashed instance remains registered until its lease expires. An instance that was
 * disconnected for longer than its TTL registers again automatically when it reconnects. While the
 * cluster is unreachable, discovery returns the last known instances.
 *
 * @param <T> the type of the data that describes an instance, such as its address
 */
public final class ServiceRegistry<T> {
  private final KeelsonClient client;
  private final Bytes prefix;
  private final Codec<T> codec;

  /** Creates a registry under the prefix {@code name/}, without contacting the cluster. */
  public ServiceRegistry(KeelsonClient client, String name, Codec<T> codec) {
    this.client = client;
    this.prefix = Bytes.of(name + "/");
    this.codec = codec;
  }

  /**
   * Registers an instance until the result is closed or the process exits.
   *
   * @param instance the instance name, which must be unique within the service; the last
   *     registration wins
   * @param ttl how long a crashed instance remains registered
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt. If the key was
   *     written, it is deleted by revoking its lease
   */
  public LeasedKey register(String service, String instance, T about, Duration ttl) {
    Bytes key = prefix.plus(service + "/" + instance);
    return client.leases().keepKey(key, codec.encode(about), ttl);
  }

  /** Returns a builder for a cache of the service's instances, to which you can add listeners. */
  public CacheBuilder<T> discover(String service) {
    return Cache.of(client, KeyRange.prefix(prefix.plus(service + "/")), codec);
  }
}
