package com.example;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.recipe.AtomicCounter;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Counts visitors across all instances, and greets them with a configurable text. */
@SpringBootApplication
@RestController
public class Shop {
  private final AtomicCounter visits;
  private final Environment environment;

  Shop(KeelsonClient client, Environment environment) {
    this.visits = new AtomicCounter(client, "shop/visits");
    this.environment = environment;
  }

  @PostMapping("/visits")
  String visit() {
    return environment.getProperty("greeting", "Hello") + ", visitor " + visits.add(1);
  }

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }
}
