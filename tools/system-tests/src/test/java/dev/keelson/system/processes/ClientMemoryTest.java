package dev.keelson.system.processes;

import static dev.keelson.system.processes.Misbehavior.VALUES;
import static dev.keelson.system.processes.Misbehavior.VALUE_BYTES;
import static dev.keelson.system.processes.Misbehavior.key;
import static dev.keelson.system.processes.Misbehavior.zeros;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random waves of misbehaving clients against a member with the smallest supported heap. The member
 * must survive, serve a well-behaved client without a single error, and release all memory.
 *
 * <p>{@code -Dkeelson.waves=UNREAD_CALLS,OPEN_STREAMS} picks the kinds of waves.
 */
@Tag("safety")
@Tag("full")
class ClientMemoryTest {
  private static final Program SMALLEST =
      Members.ofThisBuild(
          "-Xmx180m", "-Xmn32m", "-XX:MaxDirectMemorySize=240m", "-XX:+ExitOnOutOfMemoryError");

  /** What the connection that reads the metrics is charged itself. */
  private static final long ONE_CONNECTION_BYTES = 16 << 10;

  /** Keeps the test within the usual limit of open files. */
  private static final int MAX_LEFT_OPEN = 1_000;

  static LongStream seeds() {
    return Seeds.of(ClientMemoryTest.class, 1, 2);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("MEM-bound")
  void misbehavingClientsNeitherStopAMemberNorLockOthersOut(long seed) throws Exception {
    try (var cluster = ProcessCluster.prepare(SMALLEST, 1, List.of(Clusters.PATIENT))) {
      var member = cluster.member(0);
      member.start();
      // Not awaitServing(), whose connection stays open and charged.
      await()
          .atMost(TestProcess.PATIENCE)
          .ignoreExceptions()
          .until(() -> get(member, "/readyz").contains("200 OK"));
      try {
        sendWaves(member, new Random(seed));
        awaitReleased(member);
        assertThat(member.logText())
            .doesNotContain("OutOfMemoryError", "OutOfDirectMemory", " ERROR ");
      } catch (Exception | AssertionError e) {
        throw new AssertionError("seed " + seed + " failed\n" + member.logTail(), e);
      }
    }
  }

  private static void sendWaves(MemberProcess member, Random random) throws Exception {
    try (var store = Store.connect(member.endpoint());
        var clients = new MisbehavingClients(address(member))) {
      for (int i = 0; i < VALUES; i++) {
        store.put(put("v/" + i, VALUE_BYTES));
      }
      store.put(put("small", 50_000));
      var kinds = kinds(random);
      if (kinds.contains(Misbehavior.UNREAD_SORTS)) {
        putSmallKeys(store);
      }
      var done = new AtomicBoolean();
      var steady = new FutureTask<>(() -> behaveWell(store, done));
      Thread.ofPlatform().daemon().start(steady);
      try {
        for (var kind : kinds) {
          var wave = kind.wave(random);
          System.out.printf("%s: %s, %d connections%n", kind, wave.name(), wave.connections());
          clients.send(wave);
          moveLargeValues(member);
          assertThat(member.isAlive()).as("the member is alive").isTrue();
          if (steady.isDone()) {
            break; // it has failed
          }
          if (random.nextBoolean() || clients.openCount() > MAX_LEFT_OPEN) {
            clients.disconnect();
          }
        }
      } finally {
        done.set(true);
      }
      System.out.println("rounds of the well-behaved client: " + steady.get());
    }
  }

  private static void putSmallKeys(Store store) {
    int batch = 100;
    for (int first = 0; first < Misbehavior.SMALL_KEYS; first += batch) {
      store.txn(
          IntStream.range(first, first + batch)
              .mapToObj(i -> RequestOp.newBuilder().setRequestPut(put("s/" + i, 0)).build())
              .toArray(RequestOp[]::new));
    }
  }

  private static List<Misbehavior> kinds(Random random) {
    var chosen = System.getProperty("keelson.waves");
    if (chosen != null) {
      return List.of(chosen.split(",")).stream().map(Misbehavior::valueOf).toList();
    }
    var kinds = new ArrayList<>(List.of(Misbehavior.values()));
    Collections.shuffle(kinds, random);
    return kinds.subList(0, Tier.choose(5, kinds.size()));
  }

  /** Writes, reads and watches on one connection; any error fails the test. */
  private static int behaveWell(Store store, AtomicBoolean done) {
    int rounds = 0;
    try (var watch = store.watch()) {
      long id = watch.create(WatchCreateRequest.newBuilder().setKey(key("good"))).getWatchId();
      do {
        long revision = store.put(put("good", 100)).getHeader().getRevision();
        assertThat(
                store
                    .range(RangeRequest.newBuilder().setKey(key("good")))
                    .getKvs(0)
                    .getModRevision())
            .isEqualTo(revision);
        assertThat(watch.events(id, 1).getFirst().getKv().getModRevision()).isEqualTo(revision);
        rounds++;
        LockSupport.parkNanos(Duration.ofMillis(20).toNanos()); // its pace; it waits for nothing
      } while (!done.get());
    }
    return rounds;
  }

  /** Large requests may be refused for a moment, but succeed while the wave is still connected. */
  private static void moveLargeValues(MemberProcess member) {
    try (var store = Store.connect(member.endpoint())) {
      await()
          .atMost(TestProcess.PATIENCE)
          .pollDelay(Duration.ZERO)
          .failFast(() -> !member.isAlive())
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                store.put(put("large", VALUE_BYTES));
                assertThat(store.range(Misbehavior.allValues().setLimit(2)).getKvsCount())
                    .isEqualTo(2);
              });
    }
  }

  /** A scrape may be refused at first, while those of a wave are still queued. */
  private static void awaitReleased(MemberProcess member) throws IOException {
    await()
        .atMost(TestProcess.PATIENCE)
        .untilAsserted(
            () ->
                assertThat(metric(member, "keelson_client_memory_bytes"))
                    .isEqualTo(ONE_CONNECTION_BYTES));
    assertThat(metric(member, "keelson_client_memory_limit_bytes"))
        .isBetween(80L << 20, 100L << 20);
    System.out.println("evictions: " + metric(member, "keelson_client_memory_evictions_total"));
  }

  static long metric(MemberProcess member, String name) throws IOException {
    return get(member, "/metrics")
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .map(line -> (long) Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no metric " + name));
  }

  static String get(MemberProcess member, String path) throws IOException {
    var address = address(member);
    try (var socket = new Socket(address.getAddress(), address.getPort())) {
      socket.setSoTimeout((int) TestProcess.PATIENCE.toMillis());
      socket.getOutputStream().write(ClientBytes.text("GET " + path + " HTTP/1.0\r\n\r\n"));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  static InetSocketAddress address(MemberProcess member) {
    int port = URI.create("http://" + member.endpoint()).getPort();
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static PutRequest.Builder put(String key, int bytes) {
    return PutRequest.newBuilder().setKey(key(key)).setValue(zeros(bytes));
  }
}
