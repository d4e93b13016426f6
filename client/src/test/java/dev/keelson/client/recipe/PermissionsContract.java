package dev.keelson.client.recipe;

import static dev.keelson.client.Roles.LONG;
import static dev.keelson.client.Roles.await;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.Background;
import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Delete;
import dev.keelson.client.KeyRange;
import dev.keelson.client.Put;
import dev.keelson.client.Roles;
import dev.keelson.client.Roles.Case;
import dev.keelson.client.Roles.Scene;
import dev.keelson.client.StoreUnderTest;
import dev.keelson.client.Txn;
import dev.keelson.client.WatchSpec;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.controller.Controller;
import dev.keelson.client.controller.Result;
import dev.keelson.client.grpc.GrpcEndpoints;
import dev.keelson.client.grpc.KeelsonNameResolverProvider;
import dev.keelson.client.grpc.NamedServer;
import dev.keelson.client.shedlock.KeelsonLockProvider;
import dev.keelson.testing.Seeds;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.NameResolverRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each recipe works with the permissions in the manual, and with those of its first release. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
@SuppressWarnings("try") // watchers and registrations only have to stay open
@Tag("safety")
abstract class PermissionsContract {
  private static final String PRODUCER = "`write` `NAME/elements/`";
  private static final String CONSUMER =
      "`readwrite` `NAME/elements/` `NAME/claims/` `write` `NAME/undecodable/`";

  private static final Map<String, Case> CASES =
      Map.ofEntries(
          entry(
              "Locks, semaphores and candidates",
              new Case("`readwrite` `NAME/`", PermissionsContract::locks)),
          entry(
              "Caches, watches, election observers and service lookups",
              new Case("`read` `NAME/`", PermissionsContract::observers)),
          entry(
              "Kept keys and service registrations",
              new Case(
                  "`write` `KEY`", PermissionsContract::keptKey, PermissionsContract::repairedKey)),
          entry(
              "`Controller` with a leader",
              new Case("`readwrite` `NAME/` `ELECTION/`", PermissionsContract::controller)),
          entry("`AcknowledgedQueue` producer", new Case(PRODUCER, PermissionsContract::producer)),
          entry(
              "`AcknowledgedQueue` consumer",
              new Case(
                  CONSUMER, PermissionsContract::consumer, PermissionsContract::newerConsumer)),
          entry(
              "`AcknowledgedQueue` size",
              new Case("`read` `NAME/elements/`", PermissionsContract::size)),
          entry(
              "`AcknowledgedQueue` lists",
              new Case(
                  "`read` `NAME/undecodable/`",
                  scene -> assertThat(queue(scene).undecodable()).isEmpty(),
                  scene -> assertThat(queue(scene).failed()).isEmpty())),
          entry(
              "`AcknowledgedQueue` requeuing of dead letters",
              new Case("`readwrite` `NAME/failed/` " + PRODUCER, PermissionsContract::requeue)),
          entry(
              "`DistributedQueue`",
              new Case("`readwrite` `NAME/`", PermissionsContract::plainQueue)),
          entry(
              "`Barrier` and `AtomicCounter`",
              new Case("`readwrite` `NAME`", PermissionsContract::barrierAndCounter)),
          entry(
              "Barrier waiters and counter readers",
              new Case("`read` `NAME`", PermissionsContract::waiterAndReader)),
          entry(
              "`DoubleBufferedConfiguration` publisher",
              new Case(
                  "`readwrite` `NAME/active` `NAME/draft` `write` `NAME/buffer/`",
                  PermissionsContract::publisher)),
          entry(
              "`DoubleBufferedConfiguration` reader",
              new Case("`read` `NAME/active` `NAME/buffer/`", PermissionsContract::follower)),
          entry(
              "ShedLock",
              new Case("`readwrite` `shedlock:ENVIRONMENT:NAME`", PermissionsContract::shedLock)));

  private StoreUnderTest store;
  private Roles roles;

  abstract StoreUnderTest open();

  abstract boolean isKeelson();

  @BeforeAll
  void openStore() {
    store = open();
    roles = new Roles(store.endpoints());
  }

  @AfterAll
  void closeStore() {
    if (store != null) {
      roles.close();
      store.close();
    }
  }

  @TestFactory
  Stream<DynamicTest> manualListsExactlyThePermissionsOfEachRecipe() throws IOException {
    // etcd 3.4 does not check nested transactions, so it needs fewer permissions.
    return roles
        .tests("docs/start/java-client.md", CASES)
        .filter(test -> isKeelson() || !test.getDisplayName().contains(" needs "));
  }

  static LongStream seeds() {
    return Seeds.of(PermissionsContract.class, 2);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void queueWithARestrictedConsumerAgreesWithItsModel(long seed) throws Exception {
    try (var scene = roles.scene(CONSUMER.replace("NAME", "model" + seed))) {
      new QueueModel(roles.root(), scene.namespace, scene.client(), seed).run(isKeelson());
    }
  }

  @Test
  void busyQueueRepeatsDeniedCallsAtMostOnceASecond() throws Exception {
    try (var producing = roles.scene(PRODUCER);
        var consuming = roles.scene(CONSUMER)) {
      var producer = queue(producing);
      var consumer = queue(consuming);
      long start = System.nanoTime();
      for (long i = 0; i < 30; i++) {
        producer.add(i);
        consumer.add(i);
        consumer.take().acknowledge();
        assertThat(consumer.size()).isZero();
      }

      int tries = 1 + (int) Duration.ofNanos(System.nanoTime() - start).toSeconds();
      assertThat(producing.denials()).isBetween(1, tries);
      assertThat(consuming.denials()).isBetween(2, 2 * tries);
    }
  }

  @Test
  void waitingConsumerNoticesALaterGrant() throws Exception {
    try (var scene = roles.scene(CONSUMER)) {
      abandon(scene);
      var taken = new FutureTask<>(() -> queue(scene).take().element());
      Background.start(taken);
      await().until(() -> scene.denials() > 1 || taken.isDone());
      assertThat(taken).isNotDone();

      scene.grant("`readwrite` `NAME/reserved/`");

      assertThat(taken.get()).isEqualTo(7);
    }
  }

  @Test
  void consumerThatMayOnlyReadReservedElementsLeavesThem() throws Exception {
    try (var scene = roles.scene(CONSUMER + " `read` `NAME/`")) {
      abandon(scene);
      consumer(scene);

      assertThat(scene.stored("NAME/reserved/")).hasSize(1);
    }
  }

  @Test
  void deadLettersNameTheMissingPermission() {
    try (var scene = roles.scene(CONSUMER)) {
      String prefix = " permission on the prefix " + scene.namespace + "NAME/failed/";

      assertThatThrownBy(queue(scene)::failed)
          .isInstanceOf(AccessDeniedException.class)
          .hasMessageEndingWith("the user needs read" + prefix);
      assertThatThrownBy(() -> requeue(scene)).hasMessageContaining("needs readwrite" + prefix);
    }
  }

  @Test
  void writeOnlyKeyPausesItsChecksAndNoticesALaterGrant() {
    long start = System.nanoTime();
    try (var scene = roles.scene("`write` `key`");
        var key = scene.client().leases().keepKey(Bytes.of("key"), Bytes.of("value"), LONG)) {
      // A check and its watch make two calls. etcd also denies the position and the status.
      await().until(() -> scene.denials() > (isKeelson() ? 2 : 4));
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(1));

      scene.admin.kv().delete("key");
      scene.grant("`read` `key`");

      await().until(() -> !key.isRegistered());
    }
  }

  private static void locks(Scene scene) throws Exception {
    var client = scene.client();
    try (var session = client.leases().keep(LONG)) {
      var lock = new DistributedLock(client, "NAME");
      try (var owner = lock.acquire()) {
        assertThat(owner.run(Txn.of()).succeeded()).isTrue();
        assertThat(lock.tryAcquire(Duration.ofMillis(50))).isEmpty();
      }
      new FencedMutex(client, session, "NAME").lock().close();
      new Semaphore(client, "NAME", 2).acquire().close();
      new ReadWriteLock(client, "NAME").lockForReading().close();
      new ReadWriteLock(client, session, "NAME").lockForWriting().close();
      try (var leadership = new Election(client, "NAME").campaign(session, Bytes.of("a"))) {
        leadership.proclaim(Bytes.of("b"));
      }
    }
    try (var selector =
        LeaderSelector.of(client, "NAME").start(won -> new CountDownLatch(1).await())) {
      scene.awaitUndenied(selector::isLeading);
    }
  }

  private static void observers(Scene scene) throws Exception {
    var client = scene.client();
    var seen = new CopyOnWriteArrayList<String>();
    var resolvers = new NameResolverRegistry();
    resolvers.register(new KeelsonNameResolverProvider(client));
    var election = new Election(client, "NAME");
    try (var cache = Cache.of(client, KeyRange.prefix("NAME/"), Codec.UTF8).start();
        var found = new ServiceRegistry<>(client, "NAME", Codec.UTF8).discover("web").start();
        var observing = election.observe(leader -> leader.ifPresent(one -> seen.add("leader")));
        var watch = client.watches().listen(WatchSpec.prefix("NAME/"), all -> seen.add("change"));
        var server = new NamedServer("a");
        var listed = GrpcEndpoints.register(scene.admin, "NAME/web", server.address(), LONG)) {
      scene.admin.kv().put("NAME/1", "leader");
      scene.awaitUndenied(
          () ->
              cache.size() == 2
                  && found.size() == 1
                  && seen.containsAll(List.of("leader", "change")));
      assertThat(election.leader()).isPresent();
      var channel =
          Grpc.newChannelBuilder(
                  "keelson:///NAME/web", InsecureChannelCredentials.create(), resolvers)
              .build();
      try {
        assertThat(NamedServer.call(channel)).isEqualTo("a");
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static void keptKey(Scene scene) {
    try (var key = scene.client().leases().keepKey(Bytes.of("KEY"), Bytes.of("a"), LONG)) {
      key.update(Bytes.of("b"));
      assertThat(key.isRegistered()).isTrue();
      assertThat(scene.stored("KEY")).singleElement().matches(kv -> kv.text().equals("b"));
    }
    await().until(() -> scene.stored("KEY").isEmpty());
  }

  private static void repairedKey(Scene scene) {
    try (var key = scene.client().leases().keepKey(Bytes.of("KEY"), Bytes.of("a"), LONG)) {
      scene.admin.leases().revoke(scene.stored("KEY").get(0).lease());
      scene.awaitUndenied(() -> !scene.stored("KEY").isEmpty() && key.isRegistered());
    }
  }

  private static void controller(Scene scene) {
    scene.admin.kv().put("NAME/a", "new");
    try (var controller =
        Controller.of(scene.client(), "NAME/", Codec.UTF8)
            .leader("ELECTION")
            .start(
                (name, value, context) -> {
                  if (value.isPresent()) {
                    context.run(Delete.key("NAME/a"));
                  }
                  return Result.done();
                })) {
      scene.awaitUndenied(() -> scene.stored("NAME/").isEmpty());
    }
  }

  private static AcknowledgedQueue<Long> queue(Scene scene) {
    return new AcknowledgedQueue<>(scene.client(), "NAME", Codec.LONG);
  }

  /** Stores the element 7 as a consumer leaves it that crashes under a full quota. */
  private static void abandon(Scene scene) {
    Bytes key = new ElementId(1, 1, 1).under(Bytes.of("NAME/reserved/"));
    scene.admin.kv().run(Put.of(key, Bytes.of("7")));
  }

  private static void producer(Scene scene) {
    queue(scene).add(1L);
    assertThat(scene.stored("NAME/elements/")).hasSize(1);
  }

  private static void consumer(Scene scene) throws Exception {
    scene.admin.kv().put("NAME/elements/a", "no number");
    scene.admin.kv().put("NAME/elements/b", "1");
    var queue = queue(scene);
    queue.take(LONG).orElseThrow().close();
    var delivery = queue.take(LONG).orElseThrow();
    assertThat(delivery.element()).isOne();
    delivery.acknowledge();
    assertThat(queue.take(Duration.ofMillis(50))).isEmpty();
    awaitSetAside(scene, "NAME/undecodable/");
  }

  private static void newerConsumer(Scene scene) throws Exception {
    abandon(scene);
    scene.awaitUndenied(
        () -> {
          var taken = queue(scene).take(Duration.ZERO);
          taken.ifPresent(Delivery::reject);
          return taken.isPresent();
        });
    awaitSetAside(scene, "NAME/failed/");
  }

  /** After a denied move, the element stays, and its claim is rewritten for a delay. */
  private static void awaitSetAside(Scene scene, String prefix) {
    await()
        .failFast(
            "permission denied",
            () -> scene.stored("NAME/claims/").stream().anyMatch(claim -> claim.version() > 1))
        .until(() -> scene.stored(prefix).size() == 1);
  }

  private static void size(Scene scene) {
    scene.admin.kv().put("NAME/elements/a", "1");
    assertThat(queue(scene).size()).isOne();
  }

  private static void requeue(Scene scene) {
    scene.admin.kv().put("NAME/failed/a", "1");
    assertThat(queue(scene).requeue(scene.stored("NAME/failed/").get(0))).isTrue();
  }

  private static void plainQueue(Scene scene) throws Exception {
    var queue = new DistributedQueue<>(scene.client(), "NAME", Codec.LONG);
    queue.add(1L);
    assertThat(queue.size()).isOne();
    assertThat(queue.take(LONG)).contains(1L);
  }

  private static void barrierAndCounter(Scene scene) {
    var barrier = new Barrier(scene.client(), "NAME");
    assertThat(barrier.set()).isTrue();
    assertThat(barrier.release()).isTrue();
    assertThat(new AtomicCounter(scene.client(), "NAME").add(2)).isEqualTo(2);
  }

  private static void waiterAndReader(Scene scene) throws Exception {
    scene.admin.kv().put("NAME", "2");
    assertThat(new AtomicCounter(scene.client(), "NAME").get()).isEqualTo(2);
    assertThat(new Barrier(scene.client(), "NAME").await(Duration.ofMillis(50))).isFalse();
  }

  private static void publisher(Scene scene) {
    new DoubleBufferedConfiguration(scene.client(), "NAME").publish(Map.of("a", Bytes.of("1")));
  }

  private static void follower(Scene scene) {
    var publisher = new DoubleBufferedConfiguration(scene.admin, "NAME");
    publisher.publish(Map.of("a", Bytes.of("1")));
    var seen = new CopyOnWriteArrayList<DoubleBufferedConfiguration.Published>();
    try (var following =
        new DoubleBufferedConfiguration(scene.client(), "NAME").follow(seen::add)) {
      publisher.publish(Map.of("a", Bytes.of("2")));
      scene.awaitUndenied(() -> seen.size() == 2);
    }
  }

  private static void shedLock(Scene scene) {
    new KeelsonLockProvider(scene.client(), "ENVIRONMENT")
        .lock(new LockConfiguration(Instant.now(), "NAME", LONG, Duration.ZERO))
        .flatMap(lock -> lock.extend(LONG, Duration.ZERO))
        .orElseThrow()
        .unlock();
  }
}
