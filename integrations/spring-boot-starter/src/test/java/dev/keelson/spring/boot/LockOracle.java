package dev.keelson.spring.boot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.Condition;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.shedlock.JobLock;
import dev.keelson.client.shedlock.KeelsonLockProvider;
import dev.keelson.spring.integration.KeelsonLockRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** Checks with random operations that a lock has one valid holder and that its tokens increase. */
final class LockOracle {
  /** Leases are lost only by revocation, so that the model is exact. */
  private static final Duration TTL = Duration.ofHours(1);

  private static final List<String> NAMES = List.of("a", "a/b", "a%2Fb");
  private static final int PROCESSES = 3;

  enum Adapter {
    SHEDLOCK,
    REGISTRY
  }

  /**
   * @param renew extends or reenters; if that fails, the hold is over
   */
  private record Hold(
      String name, long token, Condition guard, BooleanSupplier renew, Runnable unlock) {}

  private final KeelsonClient client;
  private final Adapter adapter;
  private final long seed;

  LockOracle(KeelsonClient client, Adapter adapter, long seed) {
    this.client = client.namespace("oracle/" + adapter + seed + "/");
    this.adapter = adapter;
    this.seed = seed;
  }

  /** Acquires as a new process would, with an adapter of its own. */
  private Optional<Hold> acquire(String name) {
    if (adapter == Adapter.SHEDLOCK) {
      return new KeelsonLockProvider(client)
          .lock(new LockConfiguration(Instant.now(), name, TTL, Duration.ZERO))
          .map(lock -> job(name, new AtomicReference<>(lock)));
    }
    var registry = new KeelsonLockRegistry(client, "locks/", TTL);
    var lock = registry.obtain(name);
    if (!lock.tryLock()) {
      return Optional.empty();
    }
    BooleanSupplier reenter =
        () -> {
          boolean entered = lock.tryLock();
          if (entered) {
            lock.unlock();
          }
          return entered;
        };
    var owner = registry.ownership(name);
    Runnable unlock =
        () -> {
          boolean isStored = client.kv().run(Txn.when(owner.guard())).succeeded();
          try {
            lock.unlock();
          } catch (ConcurrentModificationException e) { // only once the client has noticed the loss
            assertThat(isStored).as("reported as lost, but stored").isFalse();
          }
        };
    return Optional.of(new Hold(name, owner.token(), owner.guard(), reenter, unlock));
  }

  private static Hold job(String name, AtomicReference<SimpleLock> lock) {
    Runnable unlock = () -> requireNonNull(lock.get()).unlock();
    BooleanSupplier extend =
        () -> {
          var next = requireNonNull(lock.get()).extend(TTL, Duration.ZERO);
          next.ifPresentOrElse(lock::set, unlock);
          return next.isPresent();
        };
    return new Hold(name, JobLock.current().token(), JobLock.current().guard(), extend, unlock);
  }

  /** A slow release continues in the background. */
  private void release(Hold hold) {
    hold.unlock.run();
    Applications.await()
        .pollDelay(Duration.ZERO)
        .until(() -> !client.kv().run(Txn.when(hold.guard)).succeeded());
  }

  private void revokeLease(Hold hold) {
    client.kv().run(Get.range(KeyRange.all())).keyValues().stream()
        .filter(key -> key.createRevision() == hold.token)
        .mapToLong(KeyValue::lease)
        .forEach(client.leases()::revoke);
  }

  /** Compares every result with a model, and then every guard that is still in use. */
  void compareWithModel(int steps) {
    var random = new Random(seed);
    var valid = new HashMap<String, Hold>();
    var lastTokens = new HashMap<String, Long>();
    var holds = new ArrayList<Hold>();
    for (int step = 0; step < steps; step++) {
      String where = "%s, seed %d, step %d".formatted(adapter, seed, step);
      if (holds.isEmpty() || random.nextInt(5) < 2) {
        String name = NAMES.get(random.nextInt(NAMES.size()));
        Optional<Hold> hold = acquire(name);
        for (int retry = 0; retry < 20 && hold.isEmpty() && !valid.containsKey(name); retry++) {
          hold = acquire(name); // an attempt can time out on a busy machine
        }
        assertThat(hold.isPresent()).as(where).isEqualTo(!valid.containsKey(name));
        if (hold.isPresent()) {
          assertThat(hold.get().token).as(where).isGreaterThan(lastTokens.getOrDefault(name, 0L));
          lastTokens.put(name, hold.get().token);
          valid.put(name, hold.get());
          holds.add(hold.get());
        }
      } else {
        act(holds.get(random.nextInt(holds.size())), random.nextInt(3), holds, valid, where);
      }
      for (Hold hold : holds) {
        assertThat(client.kv().run(Txn.when(hold.guard)).succeeded())
            .as(where)
            .isEqualTo(valid.containsValue(hold));
      }
    }
    holds.forEach(this::release);
    assertThat(client.kv().run(Get.range(KeyRange.all())).keyValues()).isEmpty();
  }

  private void act(Hold hold, int action, List<Hold> holds, Map<String, Hold> valid, String where) {
    switch (action) {
      case 0 -> {
        revokeLease(hold);
        valid.remove(hold.name, hold);
      }
      case 1 -> {
        release(hold);
        valid.remove(hold.name, hold);
        holds.remove(hold);
      }
      default -> {
        boolean renewed = hold.renew.getAsBoolean();
        assertThat(renewed).as(where).isEqualTo(valid.containsValue(hold));
        if (!renewed) {
          holds.remove(hold);
        }
      }
    }
  }

  /** Lets threads compete. The store's order of accepted writes must be that of their tokens. */
  void race(int writesPerProcess) {
    Map<Long, Long> tokensByRevision = new ConcurrentHashMap<>();
    var seeds = new Random(seed);
    var threads = Executors.newFixedThreadPool(PROCESSES);
    try {
      Stream.generate(() -> new Random(seeds.nextLong()))
          .limit(PROCESSES)
          .map(
              random ->
                  CompletableFuture.runAsync(
                      () -> compete(random, writesPerProcess, tokensByRevision), threads))
          .toList()
          .forEach(CompletableFuture::join);
    } finally {
      threads.shutdownNow();
    }
    assertThat(new ArrayList<>(new TreeMap<>(tokensByRevision).values()))
        .as("%s, seed %d", adapter, seed)
        .isNotEmpty()
        .isSorted();
  }

  private void compete(Random random, int rounds, Map<Long, Long> tokensByRevision) {
    long deadline = System.nanoTime() + Duration.ofMinutes(5).toNanos();
    for (int round = 0; round < rounds; ) {
      assertThat(deadline - System.nanoTime()).as("time left").isPositive();
      Hold hold = acquire("contended").orElse(null);
      if (hold == null) {
        continue;
      }
      round++;
      int lostAt = random.nextInt(6);
      for (int write = 0; write < 3; write++) {
        if (write == lostAt) {
          revokeLease(hold);
        }
        var result = client.kv().run(Txn.when(hold.guard).then(Put.of("data", "")));
        assertThat(result.succeeded()).as("%s, seed %d", adapter, seed).isEqualTo(write < lostAt);
        if (result.succeeded()) {
          tokensByRevision.put(result.revision(), hold.token);
        }
      }
      hold.unlock.run();
    }
  }
}
