package com.example;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.shedlock.JobLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Uses the starter's locks for ShedLock and Spring Integration. */
@Configuration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "${invoices.lease}")
class Jobs {
  private final KeelsonClient client;

  Jobs(KeelsonClient client) {
    this.client = client;
  }

  /** Runs on one instance at a time. */
  @Scheduled(fixedDelay = 500)
  @SchedulerLock(name = "audit")
  public void audit() {
    JobLock lock = JobLock.current();
    lock.run(Txn.of(Put.of("audited", "with token " + lock.token())));
  }

  /** Runs on the instance that is elected for keelson.lock-registry.leader-role. */
  @EventListener
  void announce(OnGrantedEvent event) {
    client.kv().put(event.getRole(), "process " + ProcessHandle.current().pid());
  }
}
