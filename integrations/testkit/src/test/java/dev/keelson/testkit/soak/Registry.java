package dev.keelson.testkit.soak;

import static org.awaitility.Awaitility.await;

import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.LeasedKey;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.recipe.ServiceRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Service instances that stay registered, and clients that discover them. */
final class Registry implements Load {
  private final List<LeasedKey> instances = new ArrayList<>();
  private final List<Cache<String>> discoveries = new ArrayList<>();

  Registry(List<KeelsonClient> clients) {
    for (KeelsonClient client : clients) {
      var registry = new ServiceRegistry<>(client, "services", Codec.UTF8);
      String name = "instance" + instances.size();
      instances.add(registry.register("web", name, name, Session.TTL));
      discoveries.add(registry.discover("web").start());
    }
  }

  @Override
  public List<Step> steps() {
    return List.of();
  }

  @Override
  public void judge(Past past) {
    var all = Set.of("instance0", "instance1", "instance2");
    for (Cache<String> discovery : discoveries) {
      await("everybody listed")
          .atMost(Duration.ofMinutes(2))
          .until(() -> Set.copyOf(discovery.snapshot().values()).equals(all));
    }
  }

  @Override
  public void close() {
    discoveries.forEach(Cache::close);
    instances.forEach(LeasedKey::close);
  }

  @Override
  public String toString() {
    return "registry";
  }
}
