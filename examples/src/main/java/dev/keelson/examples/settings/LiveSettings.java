package dev.keelson.examples.settings;

import dev.keelson.client.Bytes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Watcher;
import dev.keelson.client.recipe.DoubleBufferedConfiguration;
import dev.keelson.client.recipe.DoubleBufferedConfiguration.Published;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Settings that are updated atomically in all subscribed applications, so that no application sees
 * a mix of old and new values. Reads are served from memory. This class is thread-safe.
 */
public final class LiveSettings implements AutoCloseable {
  private final DoubleBufferedConfiguration configuration;
  private final AtomicReference<Published> current =
      new AtomicReference<>(new Published(0, Map.of()));
  private final Watcher watcher;

  /** Loads the current settings, if any, and subscribes to updates. */
  public LiveSettings(KeelsonClient client, String name) {
    this.configuration = new DoubleBufferedConfiguration(client, name);
    this.watcher = configuration.follow(current::set);
  }

  /** Returns all settings of the most recently received version. */
  public Published current() {
    return current.get();
  }

  public Optional<String> get(String setting) {
    return Optional.ofNullable(current().entries().get(setting)).map(Bytes::utf8);
  }

  /** Publishes the given settings to all subscribed applications. */
  public void publish(Map<String, Bytes> settings) {
    configuration.publish(settings);
  }

  @Override
  public void close() {
    watcher.close();
  }
}
