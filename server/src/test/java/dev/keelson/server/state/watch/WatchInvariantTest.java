package dev.keelson.server.state.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.machine.work.WorkerThreads;
import dev.keelson.server.Machine;
import dev.keelson.server.Scrape;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.replication.transport.PeerFilter;
import dev.keelson.server.state.watch.ResumingWatcher.Protocol;
import dev.keelson.server.state.watch.ResumingWatcher.Seen;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A watch either delivers or ends so that its client notices. Clients of all three protocols are
 * paused, slowed and resumed at random while a real member with little memory takes large writes,
 * compacts and restarts. Clients that read must get the model's events while the others stay
 * paused.
 */
@Tag("full")
@Timeout(600)
@Tag("safety")
class WatchInvariantTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Leaves 16 MiB for waiting events. */
  private static final long HEAP_BYTES = 128L << 20;

  private static final int KEYS = 50;
  private static final int VALUE_BYTES = 250_000;

  @TempDir Path directory;
  private TestCluster cluster;

  /** Each watcher, and the revision at which it started. */
  private final Map<ResumingWatcher, Long> watchers = new LinkedHashMap<>();

  private final List<ResumingWatcher> paused = new ArrayList<>();
  private final TreeMap<String, String> labels = new TreeMap<>();
  private final List<Seen> model = new ArrayList<>();
  private long revision = 1;
  private long compacted;

  static LongStream seeds() {
    return Seeds.of(WatchInvariantTest.class, 2);
  }

  @BeforeEach
  void createCluster() {
    cluster = new TestCluster(directory, 1);
  }

  @AfterEach
  void stop() {
    watchers.keySet().forEach(ResumingWatcher::close);
    cluster.close();
  }

  @Test
  @Tag("WA-fair")
  void aWatcherGetsALargeDeleteThatAStoppedClientHasNotRead() throws Exception {
    startMember();
    fill();
    var stopped = watch(Protocol.GRPC, false, revision + 1);
    awaitAll(List.of(stopped), ResumingWatcher::isWatching);
    pause(stopped);
    deleteAll();
    await().atMost(PATIENCE).until(() -> metric("etcd_debugging_mvcc_events_total") == KEYS);

    var second = watch(Protocol.GRPC, false, revision);
    checkReaders();

    assertThat(second.seen()).hasSize(KEYS).noneMatch(event -> event.previous().isEmpty());
    assertThat(stopped.seen()).isEmpty();
    assertThat(metric("keelson_watch_waiting_bytes"))
        .as("the undelivered events stay in the store")
        .isStrictlyBetween(0.0, (double) VALUE_BYTES);
    resume(stopped);
    put(0, 10);
    checkReaders();
    assertThat(stopped.seen()).hasSize(KEYS + 1);
    assertThat(stopped.ends()).isEmpty();
  }

  @Test
  @Tag("WA-fresh")
  void aStoppedClientGetsAnErrorWhenItsLargeDeleteIsCompacted() throws Exception {
    startMember();
    fill();
    var stopped = watch(Protocol.GRPC, false, revision + 1);
    awaitAll(List.of(stopped), ResumingWatcher::isWatching);
    pause(stopped);
    deleteAll();
    await().atMost(PATIENCE).until(() -> metric("etcd_debugging_mvcc_events_total") == KEYS);
    put(0, 10);
    compact(revision);

    resume(stopped);
    checkReaders();

    assertThat(stopped.seen()).isEmpty();
    assertThat(stopped.ends()).first().asString().startsWith("UNAVAILABLE");
    assertThat(stopped.compactRevision()).isEqualTo(revision);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("WA-fair")
  @Tag("WA-fresh")
  void everyWatcherGetsTheModelsEventsOrSeesItsStreamEnd(long seed) throws Exception {
    var random = new Random(seed * 0x9E3779B97F4A7C15L);
    if (seed % 2 == 1) {
      cluster.close();
      cluster =
          new TestCluster(
              directory, 1, "--grpc-keepalive-interval=200ms", "--grpc-keepalive-timeout=2s");
    }
    startMember();
    fill();
    for (var protocol : Protocol.values()) {
      watch(protocol, random.nextBoolean(), revision + 1);
    }
    awaitAll(List.copyOf(watchers.keySet()), ResumingWatcher::isWatching);
    for (int round = 0; round < 2; round++) {
      var all = List.copyOf(watchers.keySet());
      pause(all.get(random.nextInt(all.size())));
      for (int step = 0; step < 20; step++) {
        step(random, round > 0);
      }
      if (round == 0) {
        deleteAll();
        watch(anyProtocol(random), random.nextBoolean(), revision);
      }
      checkReaders();
    }
    List.copyOf(paused).forEach(this::resume);
    put(0, 10);
    checkReaders();
    watchers.keySet().forEach(ResumingWatcher::close);
    await().atMost(PATIENCE).until(() -> metric("keelson_watch_waiting_bytes") == 0);
  }

  private double metric(String name) {
    return Scrape.of(cluster.clientPort(0)).value(name);
  }

  /**
   * @param disruptive allows compactions and restarts, which also free what stalled clients hold
   */
  private void step(Random random, boolean disruptive) throws IOException, StartException {
    var all = List.copyOf(watchers.keySet());
    var one = all.get(random.nextInt(all.size()));
    switch (random.nextInt(disruptive ? 30 : 27)) {
      case 0, 1, 2 -> pause(one);
      case 3 -> resume(one);
      case 4, 5, 6 -> paused.forEach(slow -> slow.link.allow(random.nextInt(1 << 20)));
      case 7, 8 -> {
        var protocol = anyProtocol(random);
        watch(protocol, random.nextBoolean(), Math.max(2, revision - random.nextInt(30)));
      }
      case 27, 28 -> compact(revision - random.nextInt(20));
      case 29 -> {
        cluster.stop(0);
        startMember();
      }
      default -> put(random.nextInt(KEYS), random.nextBoolean() ? 10 : VALUE_BYTES);
    }
    all.forEach(ResumingWatcher::watchIfEnded);
  }

  private static Protocol anyProtocol(Random random) {
    var all = List.of(Protocol.values());
    return all.get(random.nextInt(all.size()));
  }

  private void startMember() throws StartException {
    cluster.start(
        0, Machine.shared(cluster.config(0), HEAP_BYTES, new WorkerThreads(), PeerFilter.OPEN));
    cluster.awaitLeader();
  }

  private ResumingWatcher watch(Protocol protocol, boolean fragments, long start)
      throws IOException {
    var watcher = new ResumingWatcher(cluster.clientPort(0), protocol, fragments, start);
    watchers.put(watcher, start);
    watcher.watchIfEnded();
    return watcher;
  }

  private void pause(ResumingWatcher watcher) {
    watcher.link.pause();
    if (!paused.contains(watcher)) {
      paused.add(watcher);
    }
  }

  private void resume(ResumingWatcher watcher) {
    watcher.link.resume();
    paused.remove(watcher);
  }

  private void fill() {
    for (int key = 0; key < KEYS; key++) {
      put(key, VALUE_BYTES);
    }
  }

  private void put(int number, int paddingBytes) {
    String key = "k" + number;
    String label = ("%0" + ResumingWatcher.LABEL_LENGTH + "d").formatted(model.size());
    revision = cluster.client(0).put(key, label + "x".repeat(paddingBytes));
    model.add(new Seen(revision, key, label, labels.getOrDefault(key, "")));
    labels.put(key, label);
  }

  private void deleteAll() {
    var request =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"));
    revision = cluster.client(0).kv().deleteRange(request.build()).getHeader().getRevision();
    labels.forEach((key, label) -> model.add(new Seen(revision, key, "", label)));
    labels.clear();
  }

  private void compact(long target) {
    if (target > compacted) {
      cluster.client(0).compact(target);
      compacted = target;
    }
  }

  private void checkReaders() {
    var readers = watchers.keySet().stream().filter(one -> !paused.contains(one)).toList();
    awaitAll(readers, one -> one.next() > revision || one.compactRevision() > 0);
    watchers.forEach(this::checkPrefixOfModel);
  }

  private void checkPrefixOfModel(ResumingWatcher watcher, long start) {
    var seen = watcher.seen();
    var expected = model.stream().filter(event -> event.revision() >= start).limit(seen.size());
    assertThat(seen.stream().map(this::comparable))
        .as("%s", watcher)
        .containsExactlyElementsOf(expected.map(this::comparable).toList());
    if (watcher.compactRevision() > 0) {
      assertThat(watcher.compactRevision()).isBetween(watcher.next() + 1, compacted);
    }
  }

  /** A previous value may be missing once it is compacted. */
  private Seen comparable(Seen event) {
    return event.revision() > compacted
        ? event
        : new Seen(event.revision(), event.key(), event.value(), "");
  }

  private void awaitAll(List<ResumingWatcher> awaited, Predicate<ResumingWatcher> done) {
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .untilAsserted(
            () -> {
              awaited.forEach(ResumingWatcher::watchIfEnded);
              assertThat(awaited).as("at revision %d", revision).allMatch(done);
            });
  }
}
