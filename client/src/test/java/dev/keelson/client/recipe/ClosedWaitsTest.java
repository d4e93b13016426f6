package dev.keelson.client.recipe;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Background;
import dev.keelson.client.Bytes;
import dev.keelson.client.ClientClosedException;
import dev.keelson.client.Codec;
import dev.keelson.client.Contract;
import dev.keelson.client.Coordination;
import dev.keelson.client.CuttingProxy;
import dev.keelson.client.Deadline;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.Releases;
import dev.keelson.client.StoreUnderTest;
import dev.keelson.client.Txn;
import dev.keelson.client.cache.Cache;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Closing the client ends every wait. No timeout or TTL expires during these tests. */
class ClosedWaitsTest extends Contract {
  private static final Path SOURCES = Path.of("src/main/java/dev/keelson/client");
  private static final Duration LONG = Duration.ofHours(1);
  private static final Bytes VALUE = Bytes.of("value");
  private static final int THREADS = 3;

  enum Network {
    HEALTHY,
    FROZEN_BEFORE_THE_WAIT,
    FROZEN_DURING_THE_WAIT,
    REFUSING
  }

  private record Waiter(String method, Thread thread, CompletableFuture<Object> outcome) {}

  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }

  /** Every method that waits, on an object that makes it wait. */
  private static Map<String, Callable<?>> waits(KeelsonClient client) throws InterruptedException {
    var sessions = new ConcurrentLinkedQueue<KeptLease>();
    for (int i = 0; i < 4 * THREADS; i++) {
      sessions.add(client.leases().keep(LONG));
    }
    Supplier<KeptLease> session = sessions::remove;
    var lock = new DistributedLock(client, "lock", LONG);
    var unused = lock.acquire();
    var semaphore = new Semaphore(client, "lock", 1, LONG);
    var readWrite = new ReadWriteLock(client, "shared", LONG);
    var unusedToo = readWrite.lockForWriting();
    var election = new Election(client, "lock");
    var barrier = new Barrier(client, "barrier");
    assertThat(barrier.set()).isTrue();
    var queue = new DistributedQueue<>(client, "queue", Codec.UTF8);
    var acknowledged = new AcknowledgedQueue<>(client, "acknowledged", Codec.UTF8, LONG);
    var cache = Cache.of(client, KeyRange.prefix("cache/"), Codec.UTF8).start();
    var permits = new java.util.concurrent.Semaphore(0);
    Coordination coordination = client.coordination();

    var all = new HashMap<String, Callable<?>>();
    all.put("DistributedLock.acquire/0", lock::acquire);
    all.put("DistributedLock.tryAcquire/1", () -> lock.tryAcquire(LONG));
    all.put("Semaphore.acquire/0", semaphore::acquire);
    all.put("Semaphore.tryAcquire/1", () -> semaphore.tryAcquire(LONG));
    all.put("ReadWriteLock.lockForReading/0", readWrite::lockForReading);
    all.put("ReadWriteLock.tryLockForReading/1", () -> readWrite.tryLockForReading(LONG));
    all.put("ReadWriteLock.lockForWriting/0", readWrite::lockForWriting);
    all.put("ReadWriteLock.tryLockForWriting/1", () -> readWrite.tryLockForWriting(LONG));
    all.put("FencedMutex.lock/0", () -> new FencedMutex(client, session.get(), "lock").lock());
    all.put(
        "FencedMutex.tryLock/1",
        () -> new FencedMutex(client, session.get(), "lock").tryLock(LONG));
    all.put("Election.campaign/2", () -> election.campaign(session.get(), VALUE));
    all.put("Election.tryCampaign/3", () -> election.tryCampaign(session.get(), VALUE, LONG));
    all.put("Barrier.await/1", () -> barrier.await(LONG));
    all.put("DistributedQueue.take/1", () -> queue.take(LONG));
    all.put("AcknowledgedQueue.take/0", acknowledged::take);
    all.put("AcknowledgedQueue.take/1", () -> acknowledged.take(LONG));
    all.put("Cache.awaitRevision/2", () -> cache.awaitRevision(Long.MAX_VALUE, LONG));
    all.put("Coordination.acquire/2", () -> coordination.acquire(permits, Deadline.never()));
    all.put(
        "Coordination.await/3",
        () ->
            coordination.await("nothing", Deadline.never(), attempt -> client.kv().get("absent")));
    return all;
  }

  @Test
  void listHasEveryPublicMethodThatWaits() throws Exception {
    // Claims wait only in an outage, as part of the locks. The application implements Step.
    var listed =
        new ArrayList<>(
            List.of("Coordination.claim/5", "Coordination.claimWithLease/4", "Step.run/1"));
    listed.addAll(waits(client).keySet());
    var found = new ArrayList<String>();
    try (var files = Files.walk(SOURCES)) {
      for (Path file :
          files.filter(path -> path.toString().matches(".*/[A-Z]\\w*\\.java")).toList()) {
        String name = SOURCES.relativize(file).toString().replace(".java", "").replace('/', '.');
        addWaits(Class.forName("dev.keelson.client." + name), found);
      }
    }

    assertThat(found).containsExactlyInAnyOrderElementsOf(listed);
  }

  private static void addWaits(Class<?> type, List<String> found) {
    if (Modifier.isPublic(type.getModifiers())) {
      for (Method method : type.getMethods()) {
        if (method.getDeclaringClass() != Object.class
            && List.of(method.getExceptionTypes()).contains(InterruptedException.class)) {
          found.add(
              type.getSimpleName() + "." + method.getName() + "/" + method.getParameterCount());
        }
      }
      List.of(type.getDeclaredClasses()).forEach(nested -> addWaits(nested, found));
    }
  }

  @ParameterizedTest
  @EnumSource
  void waitsEndBeforeTheConnectionsAreClosed(Network network) throws Exception {
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var closing =
            builder()
                .endpoints(proxy.endpoint())
                .namespace(network + "/")
                .callTimeout(LONG)
                .build()) {
      var waits = waits(closing);
      proxy.freeze(network == Network.FROZEN_BEFORE_THE_WAIT);
      proxy.refuse(network == Network.REFUSING);
      var waiters = new ArrayList<Waiter>();
      for (int i = 0; i < THREADS; i++) {
        waits.forEach((method, wait) -> waiters.add(start(method, wait)));
      }
      awaitBlocked(waiters);
      if (network == Network.FROZEN_DURING_THE_WAIT) {
        proxy.freeze(true);
      }
      assertThat(waiters).noneMatch(waiter -> waiter.outcome.isDone());

      var released = Releases.start(closing);

      var outcomes = new TreeMap<String, Object>();
      for (Waiter waiter : waiters) {
        assertThat(waiter.outcome).as(waiter.method).succeedsWithin(2, MINUTES);
        Object expected = waiter.method.startsWith("Cache.") ? false : ClientClosedException.class;
        if (!expected.equals(waiter.outcome.join())) {
          outcomes.put(waiter.method, waiter.outcome.join());
        }
      }
      assertThat(outcomes).isEmpty();
      proxy.freeze(false);
      if (network != Network.REFUSING) {
        assertThat(released).succeedsWithin(2, MINUTES);
      }
    }
  }

  @Test
  void callsOfRecipesEndWithTheConnections() throws Exception {
    var waiters = new ArrayList<Waiter>();
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var closing = builder().endpoints(proxy.endpoint()).callTimeout(LONG).build()) {
      var kept = closing.leases().keepKey(Bytes.of("kept"), VALUE, LONG);
      var owner = new DistributedLock(closing, "owned", LONG).acquire();
      var counter = new AtomicCounter(closing, "counter");
      var queue = new DistributedQueue<>(closing, "queue", Codec.UTF8);
      var configuration = new DoubleBufferedConfiguration(closing, "settings");
      Map<String, Callable<?>> calls =
          Map.of(
              "update", Executors.callable(() -> kept.update(VALUE)),
              "run", () -> owner.run(Txn.of()),
              "add", () -> counter.add(1),
              "poll", queue::poll,
              "follow", () -> configuration.follow(published -> {}),
              "start", Cache.of(closing, KeyRange.prefix("cache/"), Codec.UTF8)::start,
              "stream",
                  () -> {
                    try (var all = closing.kv().stream(Get.prefix("a"))) {
                      return all.count();
                    }
                  });
      proxy.freeze(true);
      for (int i = 0; i < THREADS; i++) {
        calls.forEach((method, call) -> waiters.add(start(method, call)));
      }
      awaitBlocked(waiters);
    }

    for (Waiter waiter : waiters) {
      assertThat(waiter.outcome).as(waiter.method).succeedsWithin(2, MINUTES);
    }
  }

  private static void awaitBlocked(List<Waiter> waiters) {
    for (Waiter waiter : waiters) {
      await()
          .pollDelay(Duration.ZERO)
          .atMost(2, MINUTES)
          .until(() -> waiter.thread.getState() != Thread.State.RUNNABLE);
    }
  }

  private static Waiter start(String method, Callable<?> wait) {
    var outcome = new CompletableFuture<Object>();
    Thread thread =
        Background.start(
            () -> {
              try {
                outcome.complete(wait.call());
              } catch (Exception e) {
                outcome.complete(e.getClass());
              }
            });
    return new Waiter(method, thread, outcome);
  }
}
