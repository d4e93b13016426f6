package dev.keelson.client.recipe;

import static java.util.concurrent.Executors.callable;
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
import dev.keelson.client.KeyValue;
import dev.keelson.client.LeasedKey;
import dev.keelson.client.Releases;
import dev.keelson.client.StoreUnderTest;
import dev.keelson.client.Txn;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.controller.Controller;
import dev.keelson.client.controller.Result;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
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

  /** The methods of recipes that neither send a request nor wait. */
  private static final Map<Class<?>, Set<String>> LOCAL =
      Map.of(
          Cache.class,
              Set.of(
                  "get",
                  "getVersioned",
                  "snapshot",
                  "lookup",
                  "size",
                  "revision",
                  "isFollowing",
                  "close"),
          Controller.class, Set.of("isLeading"),
          Controller.Builder.class, Set.of("start"),
          Delivery.class, Set.of("deliveryCount", "element", "isHeld", "onLoss"),
          LeaderSelector.class, Set.of("leadership", "isLeading"),
          LeaderSelector.Builder.class, Set.of("name", "start"),
          Leadership.class, Set.of("ownership", "isLeading"),
          LeasedKey.class, Set.of("key", "isRegistered"),
          Ownership.class, Set.of("token", "key", "isHeld", "onLoss", "guard"));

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

  /** Every method that blocks only until the cluster responds. */
  private static Map<String, Callable<?>> calls(KeelsonClient client) throws InterruptedException {
    var session = client.leases().keep(LONG);
    var kept = client.leases().keepKey(Bytes.of("kept"), VALUE, LONG);
    var owner = new DistributedLock(client, "owned", LONG).acquire();
    var election = new Election(client, "election");
    var leadership = election.campaign(session, VALUE);
    var counter = new AtomicCounter(client, "counter");
    var barrier = new Barrier(client, "gate");
    var queue = new DistributedQueue<>(client, "plain", Codec.UTF8);
    var jobs = new AcknowledgedQueue<>(client, "jobs", Codec.UTF8, LONG);
    var delivery = deliveryOf(jobs);
    var deadLetter = new KeyValue(Bytes.of("jobs/failed/1"), VALUE, 1, 1, 1, 0);
    var configuration = new DoubleBufferedConfiguration(client, "settings");
    var registry = new ServiceRegistry<>(client, "services", Codec.UTF8);

    var all = new HashMap<String, Callable<?>>();
    all.put("LeasedKey.update/1", callable(() -> kept.update(VALUE)));
    all.put("Ownership.run/1", () -> owner.run(Txn.of()));
    all.put("Election.leader/0", election::leader);
    all.put("Election.observe/1", () -> election.observe(leader -> {}));
    all.put("Leadership.proclaim/1", callable(() -> leadership.proclaim(VALUE)));
    all.put("AtomicCounter.get/0", counter::get);
    all.put("AtomicCounter.add/1", () -> counter.add(1));
    all.put("Barrier.set/0", barrier::set);
    all.put("Barrier.set/1", () -> barrier.set(session));
    all.put("Barrier.release/0", barrier::release);
    all.put("DistributedQueue.add/1", callable(() -> queue.add("")));
    all.put("DistributedQueue.poll/0", queue::poll);
    all.put("DistributedQueue.size/0", queue::size);
    all.put("AcknowledgedQueue.add/1", callable(() -> jobs.add("")));
    all.put("AcknowledgedQueue.prepareAdd/1", () -> jobs.prepareAdd(""));
    all.put("AcknowledgedQueue.size/0", jobs::size);
    all.put("AcknowledgedQueue.failed/0", jobs::failed);
    all.put("AcknowledgedQueue.undecodable/0", jobs::undecodable);
    all.put("AcknowledgedQueue.requeue/1", () -> jobs.requeue(deadLetter));
    all.put("Delivery.acknowledge/0", callable(() -> delivery.acknowledge()));
    all.put("Delivery.acknowledge/1", () -> delivery.acknowledge(Txn.of()));
    all.put("DoubleBufferedConfiguration.current/0", configuration::current);
    all.put(
        "DoubleBufferedConfiguration.publish/1", callable(() -> configuration.publish(Map.of())));
    all.put("DoubleBufferedConfiguration.follow/1", () -> configuration.follow(published -> {}));
    all.put("ServiceRegistry.register/4", () -> registry.register("a", "b", "", LONG));
    all.put("CacheBuilder.start/0", Cache.of(client, KeyRange.prefix("cache/"), Codec.UTF8)::start);
    return all;
  }

  /** Every method that blocks for a few seconds at most, while it releases something. */
  private static Map<String, Runnable> releases(KeelsonClient client) throws InterruptedException {
    var jobs = new AcknowledgedQueue<>(client, "released", Codec.UTF8, LONG);
    var delayed = deliveryOf(jobs);
    var session = client.leases().keep(LONG);
    return Map.of(
        "Delivery.close/0", deliveryOf(jobs)::close,
        "Delivery.reject/0", deliveryOf(jobs)::reject,
        "Delivery.retryAfter/1", () -> delayed.retryAfter(LONG),
        "LeasedKey.close/0", client.leases().keepKey(Bytes.of("closed"), VALUE, LONG)::close,
        "Ownership.close/0", new DistributedLock(client, "unlocked", LONG).acquire()::close,
        "Leadership.close/0", new Election(client, "resigned").campaign(session, VALUE)::close,
        "LeaderSelector.close/0",
            LeaderSelector.of(client, "selected").start(won -> new CountDownLatch(1).await())
                ::close,
        "Controller.close/0",
            Controller.of(client, "specs/", Codec.UTF8)
                    .start((key, value, context) -> Result.done())
                ::close);
  }

  private static Delivery<String> deliveryOf(AcknowledgedQueue<String> queue)
      throws InterruptedException {
    queue.add("");
    return queue.take();
  }

  @Test
  void listsHaveEveryPublicMethodThatBlocks() throws Exception {
    // Claims wait only in an outage, as part of the locks. The application implements Step.
    var listed =
        new ArrayList<>(
            List.of("Coordination.claim/5", "Coordination.claimWithLease/4", "Step.run/1"));
    listed.addAll(waits(client).keySet());
    listed.addAll(calls(client).keySet());
    listed.addAll(releases(client).keySet());
    var found = new ArrayList<String>();
    try (var files = Files.walk(SOURCES)) {
      for (Path file :
          files.filter(path -> path.toString().matches(".*/[A-Z]\\w*\\.java")).toList()) {
        String name = SOURCES.relativize(file).toString().replace(".java", "").replace('/', '.');
        boolean isRecipe = name.matches("(recipe|cache)\\..*|controller.Controller|LeasedKey");
        addBlocking(Class.forName("dev.keelson.client." + name), isRecipe, found);
      }
    }

    assertThat(found).containsExactlyInAnyOrderElementsOf(listed);
  }

  private static void addBlocking(Class<?> type, boolean isRecipe, List<String> found) {
    if (Modifier.isPublic(type.getModifiers())) {
      for (Method method : type.getMethods()) {
        if (method.getDeclaringClass() != Object.class
            && (List.of(method.getExceptionTypes()).contains(InterruptedException.class)
                || (isRecipe && mayBlock(type, method)))) {
          found.add(
              type.getSimpleName() + "." + method.getName() + "/" + method.getParameterCount());
        }
      }
      List.of(type.getDeclaredClasses()).forEach(nested -> addBlocking(nested, isRecipe, found));
    }
  }

  /** A method of a recipe counts as blocking, unless it configures one or is known to be local. */
  private static boolean mayBlock(Class<?> type, Method method) {
    Class<?> result = method.getReturnType();
    boolean configures = result == type || result.getSimpleName().endsWith("Builder");
    return !type.isInterface()
        && !type.isRecord()
        && !configures
        && !LOCAL.getOrDefault(type, Set.of()).contains(method.getName());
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
        var closing =
            builder().endpoints(proxy.endpoint()).callTimeout(LONG).keepAlive(LONG, LONG).build()) {
      var calls = calls(closing);
      calls.put(
          "Kv.stream/1",
          () -> {
            try (var all = closing.kv().stream(Get.prefix("a"))) {
              return all.count();
            }
          });
      var releases = releases(closing);
      proxy.freeze(true);
      for (int i = 0; i < THREADS; i++) {
        calls.forEach((method, call) -> waiters.add(start(method, call)));
      }
      awaitBlocked(waiters);
      assertThat(waiters).noneMatch(waiter -> waiter.outcome.isDone());
      releases.forEach((method, release) -> waiters.add(start(method, callable(release))));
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
