package com.example;

import java.net.URI;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A service that calls other services by name. */
@SpringBootApplication
@RestController
public class Greeter {
  private final DiscoveryClient discovery;
  private final String name;

  Greeter(DiscoveryClient discovery, Environment environment) {
    this.discovery = discovery;
    this.name = environment.getRequiredProperty("spring.application.name");
  }

  @GetMapping("/name")
  String name() {
    return name;
  }

  @GetMapping("/greet/{service}")
  String greet(@PathVariable String service) {
    return discovery.getInstances(service).stream()
        .findFirst()
        .map(instance -> name + " greets " + nameAt(instance.getUri()))
        .orElse("no instance");
  }

  private static String nameAt(URI address) {
    return RestClient.create(address).get().uri("/name").retrieve().body(String.class);
  }

  public static void main(String[] args) {
    SpringApplication.run(Greeter.class, args);
  }
}
