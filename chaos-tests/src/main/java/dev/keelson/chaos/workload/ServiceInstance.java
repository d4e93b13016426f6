package dev.keelson.chaos.workload;

import static dev.keelson.chaos.checkers.ControllerChecker.CONTROLLER;
import static dev.keelson.chaos.checkers.ControllerChecker.DESIRED;
import static dev.keelson.chaos.checkers.ControllerChecker.LOCK;
import static dev.keelson.chaos.checkers.ControllerChecker.SELECTOR;
import static dev.keelson.chaos.checkers.ControllerChecker.output;
import static dev.keelson.chaos.checkers.ControllerChecker.queue;

import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.controller.Context;
import dev.keelson.client.controller.Controller;
import dev.keelson.client.controller.Result;
import dev.keelson.client.recipe.DistributedLock;
import dev.keelson.client.recipe.LeaderSelector;
import dev.keelson.client.recipe.Leadership;
import dev.keelson.client.recipe.Ownership;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A service with its own client, which runs a controller, a lock and a leader selector. */
final class ServiceInstance implements AutoCloseable {
  static final Duration BETWEEN_WRITES = Duration.ofMillis(50);

  /** Shorter than the longest outages, and long enough to be renewed on a busy machine. */
  private static final Duration TTL = Duration.ofSeconds(5);

  private static final long PAUSE_MILLIS = 300;
  private static final int WRITES_PER_PAUSE = 15;

  private final KeelsonClient client;
  private final Random random;
  private final ControllerWorkload.Writer writer;
  private final Controller controller;
  private final LeaderSelector selector;
  private final Time.Worker locker;
  private volatile boolean closed;

  ServiceInstance(Cluster cluster, long seed, ControllerWorkload.Writer writer) {
    this.client = KeelsonClient.builder().endpoints(cluster.endpoints()).build();
    this.random = new Random(seed);
    this.writer = writer;
    String actual = output(CONTROLLER);
    controller =
        Controller.of(client, DESIRED, Codec.UTF8)
            .leader(LeaderSelector.of(client, queue(CONTROLLER)).ttl(TTL))
            .watching(actual, stored -> stored.key().utf8().substring(actual.length()))
            .workers(2)
            .backoff(BETWEEN_WRITES, Duration.ofSeconds(1))
            .resync(Duration.ofDays(1))
            .start(this::reconcile);
    selector = LeaderSelector.of(client, queue(SELECTOR)).ttl(TTL).start(this::lead);
    locker = cluster.time().start("locker-" + seed, this::lockRepeatedly);
  }

  private Result reconcile(String name, Optional<String> desired, Context context) {
    String key = output(CONTROLLER) + name;
    String text = desired.orElse("");
    if (context.get(key).filter(actual -> actual.text().endsWith("/" + text)).isEmpty()) {
      write(context.leadership().orElseThrow().ownership(), key, text, context::run);
    }
    return Result.done();
  }

  private void lead(Leadership leadership) throws InterruptedException {
    Ownership owner = leadership.ownership();
    while (leadership.isLeading()) {
      write(owner, output(SELECTOR) + "key", "", owner::run);
      Thread.sleep(BETWEEN_WRITES);
    }
  }

  private void lockRepeatedly() {
    var lock = new DistributedLock(client, queue(LOCK), TTL);
    try {
      while (!closed) {
        try (Ownership owner = lock.acquire()) {
          write(owner, output(LOCK) + "key", "", owner::run);
        } catch (KeelsonException _) {
          // Expected during faults. The checker reports a lock that does not recover.
        }
        Thread.sleep(BETWEEN_WRITES);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(Ownership owner, String key, String text, Consumer<Txn> fenced) {
    boolean interrupted = random.nextInt(WRITES_PER_PAUSE) == 0 && pauseBeyondTheLease(owner);
    try {
      writer.write(Txn.of(Put.of(key, owner.token() + "/" + text)), fenced, client);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Imitates a process that pauses until its lease has expired, and then continues unaware. Faults
   * of the cluster rarely have this effect, because a new leader extends all leases.
   *
   * @return whether the thread was interrupted, which such a process notices only after its write
   */
  private boolean pauseBeyondTheLease(Ownership owner) {
    client.kv().get(owner.key()).ifPresent(own -> client.leases().revoke(own.lease()));
    var _ =
        new CompletableFuture<>().completeOnTimeout("", PAUSE_MILLIS, TimeUnit.MILLISECONDS).join();
    return Thread.interrupted();
  }

  @Override
  public void close() {
    closed = true;
    controller.close();
    selector.close();
    client.close();
    locker.join(Duration.ofMinutes(1));
  }
}
