package com.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A service that others call by its name, as in {@code http://greeter/instance}. */
@SpringBootApplication
@RestController
public class Greeter {
  private final Registration registration;

  Greeter(Registration registration) {
    this.registration = registration;
  }

  @Bean
  @LoadBalanced
  RestClient.Builder balancedClient() {
    return RestClient.builder();
  }

  @GetMapping("/instance")
  String instance() {
    return registration.getInstanceId();
  }

  public static void main(String[] args) {
    SpringApplication.run(Greeter.class, args);
  }
}
