package com.example;

import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.recipe.LeaderSelector;
import dev.keelson.client.recipe.Leadership;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Writes a report every second while this instance is the leader. */
@Configuration(proxyBeanMethods = false)
class Reporter {
  /** Spring closes the selector at shutdown, before the client. */
  @Bean
  LeaderSelector reporting(KeelsonClient client, @Value("${invoices.lease}") Duration lease) {
    return LeaderSelector.of(client, "leaders/reporter")
        .ttl(lease)
        .start(leadership -> report(client, leadership));
  }

  private static void report(KeelsonClient client, Leadership leadership)
      throws InterruptedException {
    while (leadership.isLeading()) {
      long count = client.kv().run(Get.prefix("issued/").countOnly()).count();
      String report = count + " invoices, reported by process " + ProcessHandle.current().pid();
      leadership.ownership().run(Txn.of(Put.of("report", report)));
      Thread.sleep(1_000);
    }
  }
}
