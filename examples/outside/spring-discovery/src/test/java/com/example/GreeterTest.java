package com.example;

import static org.awaitility.Awaitility.await;

import dev.keelson.testkit.Endpoints;
import dev.keelson.testkit.KeelsonCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

@KeelsonCluster
class GreeterTest {
  @Test
  void twoServicesFindEachOther(@Endpoints List<String> endpoints) {
    try (var shop = start("shop", endpoints)) {
      try (var billing = start("billing", endpoints)) {
        awaitGreeting(shop, "billing", "shop greets billing");
        awaitGreeting(billing, "shop", "billing greets shop");
      }
      awaitGreeting(shop, "billing", "no instance");
    }
  }

  private static ConfigurableApplicationContext start(String name, List<String> endpoints) {
    return SpringApplication.run(
        Greeter.class,
        "--spring.application.name=" + name,
        "--keelson.endpoints=" + String.join(",", endpoints),
        "--server.address=127.0.0.1",
        "--server.port=0");
  }

  private static void awaitGreeting(ConfigurableApplicationContext from, String to, String text) {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> from.getBean(Greeter.class).greet(to).equals(text));
  }
}
