package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.keelson.client.Bytes;
import dev.keelson.client.Change;
import dev.keelson.client.Codec;
import dev.keelson.client.CompactedException;
import dev.keelson.client.Condition;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.WatchSpec;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.cache.CacheListener;
import dev.keelson.client.recipe.AtomicCounter;
import dev.keelson.client.recipe.Barrier;
import dev.keelson.client.recipe.DistributedQueue;
import dev.keelson.client.recipe.DoubleBufferedConfiguration;
import dev.keelson.client.recipe.Election;
import dev.keelson.client.recipe.FencedMutex;
import dev.keelson.client.recipe.ReadWriteLock;
import dev.keelson.client.recipe.Semaphore;
import dev.keelson.client.recipe.ServiceRegistry;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.testkit.Endpoints;
import dev.keelson.testkit.KeelsonCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A program of the released libraries, which runs with every later build of them. */
@KeelsonCluster(members = 3, flags = "max-txn-ops=64")
@Timeout(300)
class ReleasedApiTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  @Test
  void keys(KeelsonClient client) {
    var kv = client.kv().within(LONG);
    long first = kv.put("a/1", "one");
    assertTrue(kv.putIfAbsent("a/2", "two"));
    assertTrue(kv.compareAndSet("a/2", "two", "2"));
    assertEquals("2", kv.get("a/2").map(KeyValue::text).orElseThrow());
    assertEquals("one!", kv.update(Bytes.of("a/1"), old -> old.orElseThrow().plus("!")).utf8());
    assertEquals(2, kv.run(Get.prefix("a/").descendingBy(Get.Order.KEY).limit(5)).count());
    assertEquals("one", kv.run(Get.key("a/1").atRevision(first)).first().orElseThrow().text());
    assertEquals(2, kv.stream(Get.range(KeyRange.prefix("a/"))).count());

    var there = Get.key("a/1").serializable();
    var done =
        kv.run(
            Txn.when("a/1")
                .exists()
                .and(Condition.on("a/3").isAbsent())
                .then(Put.of("a/3", "3"), there));
    assertTrue(done.succeeded());
    assertEquals("one!", done.of(there).first().orElseThrow().text());
    assertEquals(3, kv.run(Delete.prefix("a/").withPrevious()).previous().size());

    kv.compact(done.revision());
    assertThrows(CompactedException.class, () -> kv.run(Get.key("a/1").atRevision(first)));
  }

  @Test
  void keysOfOtherTypesAndWithoutWaiting(KeelsonClient client) throws Exception {
    var numbers = client.namespace("n/").kv().typed(Codec.UTF8, Codec.LONG);
    numbers.put("x", 5L);
    assertEquals(5L, numbers.get("x").orElseThrow());
    assertTrue(client.kv().async().get("n/x").get(60, TimeUnit.SECONDS).isPresent());
  }

  @Test
  void watchesAndCaches(KeelsonClient client) throws Exception {
    var seen = new LinkedBlockingQueue<Change>();
    var spec = WatchSpec.prefix("w/").withPrevious();
    try (var watcher = client.watches().listen(spec, changes -> seen.addAll(changes.changes()));
        var cache =
            Cache.of(client, KeyRange.prefix("w/"), Codec.UTF8)
                .index("length", value -> List.of("" + value.length()))
                .listener(new CacheListener<String>() {})
                .start()) {
      long revision = client.kv().put("w/1", "abc");
      assertTrue(cache.awaitRevision(revision, LONG));
      assertEquals(List.of("abc"), cache.lookup("length", "3"));
    }
    // A watch begins with its first answer, which may come after the put.
    try (var watcher =
        client.watches().listen(spec.fromRevision(1), changes -> seen.addAll(changes.changes()))) {
      assertEquals("w/1", seen.poll(60, TimeUnit.SECONDS).key().utf8());
    }
  }

  @Test
  void leasesLocksAndElections(KeelsonClient client) throws Exception {
    try (var lease = client.leases().keep(LONG)) {
      client.kv().run(Put.of("leased", "x").withLease(lease.id()));
      assertEquals(1, client.leases().find(lease.id()).orElseThrow().keys().size());
      try (var lock = new FencedMutex(client, lease, "lock").lock()) {
        assertTrue(lock.run(Txn.of(Put.of("guarded", "1"))).succeeded());
      }
      try (var shared = new ReadWriteLock(client, lease, "rw").lockForReading();
          var permit = new Semaphore(client, lease, "semaphore", 2).acquire()) {
        assertTrue(shared.isHeld() && permit.token() > 0);
      }
      var election = new Election(client, "election");
      try (var leadership = election.campaign(lease, Bytes.of("me"))) {
        leadership.proclaim(Bytes.of("still me"));
        assertEquals("still me", election.leader().orElseThrow().value().utf8());
      }
    }
  }

  @Test
  void otherRecipes(KeelsonClient client) throws Exception {
    assertEquals(3, new AtomicCounter(client, "counter").add(3));
    var queue = new DistributedQueue<>(client, "queue", Codec.UTF8);
    queue.add("first");
    assertEquals("first", queue.take(LONG).orElseThrow());
    var barrier = new Barrier(client, "barrier");
    assertTrue(barrier.set() && barrier.release() && barrier.await(LONG));
    var settings = new DoubleBufferedConfiguration(client, "settings");
    settings.publish(Map.of("colour", Bytes.of("red")));
    assertEquals("red", settings.current().orElseThrow().entries().get("colour").utf8());
    var registry = new ServiceRegistry<>(client, "services", Codec.UTF8);
    try (var registered = registry.register("mail", "1", "host:25", LONG)) {
      assertTrue(registered.key().size() > 0);
    }
  }

  @Test
  void membersEndAndComeBack(
      EmbeddedCluster cluster, KeelsonClient client, @Endpoints List<String> at) {
    assertEquals(cluster.endpoints(), at);
    assertEquals(3, client.cluster().members().size());
    int leader = cluster.awaitLeader();
    assertTrue(client.maintenance().status(cluster.endpoint(leader)).isLeader());
    cluster.kill(leader);
    assertFalse(cluster.isUp(leader));
    cluster.restart(leader);
    cluster.isolate(0);
    cluster.heal();
    cluster.pause(1);
    cluster.resume(1);
    cluster.stop(2);
    cluster.restore();
    assertTrue(cluster.leader().isPresent());
  }

  @Test
  void aClusterOnDisk(@TempDir Path directory) {
    for (String expected : List.of("", "kept")) {
      try (var cluster =
              EmbeddedCluster.builder().members(1).onDisk(directory).patience(LONG).start();
          var client =
              KeelsonClient.builder().endpoints(cluster.endpoints()).callTimeout(LONG).build()) {
        assertEquals(expected, client.kv().get("k").map(KeyValue::text).orElse(""));
        client.kv().put("k", "kept");
      }
    }
  }
}
