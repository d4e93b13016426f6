package dev.keelson.spring.boot;

import dev.keelson.client.ClientBuilder;

/** A bean that changes the auto-configured client, after the properties have been applied. */
@FunctionalInterface
public interface KeelsonClientCustomizer {
  void customize(ClientBuilder builder);
}
