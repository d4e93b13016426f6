package com.example;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.recipe.DistributedLock;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Issues invoice numbers without gaps or duplicates, under a lock that all instances share. */
@RestController
class Invoices {
  private final KeelsonClient client;
  private final Environment environment;
  private final DistributedLock lock;

  Invoices(
      KeelsonClient client, Environment environment, @Value("${invoices.lease}") Duration lease) {
    this.client = client;
    this.environment = environment;
    this.lock = new DistributedLock(client, "locks/numbers", lease);
  }

  @PostMapping("/invoices")
  String issue() throws InterruptedException {
    try (var owner =
        lock.tryAcquire(Duration.ofSeconds(2))
            .orElseThrow(() -> new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE))) {
      long number = client.kv().get("last").map(kv -> Long.parseLong(kv.text())).orElse(0L) + 1;
      String name = environment.getProperty("series", "A") + "-" + number;
      // The store rejects both writes if another instance has the lock by now.
      owner.run(Txn.of(Put.of("last", Long.toString(number)), Put.of("issued/" + number, name)));
      return name;
    }
  }

  @ExceptionHandler(KeelsonException.class)
  @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
  String unavailable(KeelsonException failure) {
    return failure.getMessage();
  }
}
