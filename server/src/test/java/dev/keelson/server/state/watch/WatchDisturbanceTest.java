package dev.keelson.server.state.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.server.FaultyMachine;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.MemberStop;
import dev.keelson.server.SignedIn;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.state.watch.ResumingWatcher.Protocol;
import dev.keelson.server.state.watch.ResumingWatcher.Seen;
import dev.keelson.testing.Seeds;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever happens to its member, a watcher gets exactly the written events or sees its watch end.
 * Each case watches over all three protocols, with and without requiring a leader. {@link
 * WatchInvariantTest} covers slow clients.
 */
@Tag("WA-fresh")
@Timeout(600)
@Tag("full")
@Tag("safety")
class WatchDisturbanceTest {
  private static final String HISTORY_READER = "keelson-watch-history";
  private static final String NO_LEADER = "etcdserver: no leader";
  private static final String REQUIRE_LEADER = "hasleader";

  /** Two calls of {@link #watch} reach it. */
  private static final int MAX_WATCHERS = 12;

  private static final String[] FLAGS = {
    "--snapshot-count=5",
    "--snapshot-catchup-entries=1",
    "--wal-segment-bytes=1048576",
    "--bcrypt-cost=4",
    "--strict-reconfig-check=false"
  };

  private static final Outcome DELIVERS = new Outcome(false, "");

  /** A closed socket counts too, so there may be no reason. */
  private static final Outcome ENDS = endsWith("");

  private record Outcome(boolean ends, String reason) {}

  private record Watch(ResumingWatcher client, long start, Outcome outcome) {}

  /** Only one case sheds, because members also fall behind in the others. */
  record Case(int members, boolean sheds, ThrowingConsumer<WatchDisturbanceTest> disturbance) {}

  @TempDir Path directory;
  private final FaultyMachine machine = new FaultyMachine();
  private final List<Watch> watches = new ArrayList<>();
  private final List<Seen> model = new ArrayList<>();
  private final Map<String, String> metadata = new HashMap<>();
  private final CountDownLatch historyReads = new CountDownLatch(1);
  private final Random random = new Random();
  private TestCluster cluster;

  /** The member that the watchers use; it runs on {@link #machine}. */
  private int watched;

  /** The member that takes the writes; another one, if there are several. */
  private int other;

  private Channel writer;

  static Stream<Arguments> cases() {
    return Seeds.of(WatchDisturbanceTest.class, 1, 3)
        .boxed()
        .flatMap(seed -> table().map(row -> Arguments.of(row, seed)));
  }

  private static Stream<Named<Case>> table() {
    return Stream.of(
        row("orderly shutdown", 1, test -> test.restart(KeelsonServer::close)),
        row("kill", 1, test -> test.restart(KeelsonServer::kill)),
        row("member failure", 1, WatchDisturbanceTest::failMember),
        row("failed history read", 1, WatchDisturbanceTest::failHistoryRead),
        row("compaction past a catch-up", 1, WatchDisturbanceTest::compactPastCatchUp),
        row("watcher limit", 1, WatchDisturbanceTest::exceedWatcherLimit),
        row("auth enabled, role revoked, token expired", 1, WatchDisturbanceTest::withdrawAccess),
        row("TCP half-close", 1, WatchDisturbanceTest::halfClose),
        row("malformed JSON", 1, WatchDisturbanceTest::sendMalformedJson),
        row("leader change, then quorum loss", 3, WatchDisturbanceTest::loseQuorum),
        row("snapshot install", 3, test -> test.installSnapshot(false)),
        row("snapshot install past a compaction", 3, test -> test.installSnapshot(true)),
        row("full disk", 3, WatchDisturbanceTest::fillDisk),
        Named.of("stalled store", new Case(3, true, WatchDisturbanceTest::stallStore)),
        row("removal", 3, WatchDisturbanceTest::removeMember),
        row("automatic replacement", 3, WatchDisturbanceTest::replaceMember));
  }

  private static Named<Case> row(
      String name, int members, ThrowingConsumer<WatchDisturbanceTest> disturbance) {
    return Named.of(name, new Case(members, false, disturbance));
  }

  private static Outcome endsWith(String reason) {
    return new Outcome(true, reason);
  }

  @BeforeEach
  void createCluster() {
    cluster = new TestCluster(directory, 1, FLAGS);
    writer = cluster.client(0).channel();
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("cases")
  void everyWatcherGetsAllEventsOrSeesItsWatchEnd(Case row, long seed) throws Throwable {
    random.setSeed(seed * 0x9E3779B97F4A7C15L);
    start(row.members(), row.sheds());
    write();

    row.disturbance().accept(this);
    write();

    watches.forEach(this::check);
  }

  /** The budget of a real member follows the heap of the JVM, so this case uses a bare port. */
  @Test
  @Tag("MEM-bound")
  void watchStreamsThatTheMemoryBudgetEvictsEndWithItsError() throws IOException {
    try (var port = TestPort.start(new CallBudget(16 << 20, 1_000, 4 << 20, 4 << 20, 100, 0))) {
      for (var protocol : Protocol.values()) {
        var client = new ResumingWatcher(port.address().getPort(), protocol, false, 1);
        watches.add(new Watch(client, 1, endsWith("client memory budget exhausted")));
        client.watchIfEnded();
      }
      var calls = port.measures.method("etcdserverpb.Watch/Watch", "bidi_stream");
      soon().until(() -> calls.started() == watches.size());

      // Each of these holds less than a real connection, so the real ones are evicted first.
      var budget = port.measures.budget().orElseThrow();
      while (budget.evictions() == 0) {
        budget.open("other", () -> {}).reservation(Use.STATE).set(1_000);
      }

      watches.forEach(this::check);
    }
  }

  @AfterEach
  void stop() {
    historyReads.countDown();
    watches.forEach(watch -> watch.client().close());
    cluster.close();
  }

  // The disturbances

  private void restart(ThrowingConsumer<KeelsonServer> stop) throws Throwable {
    watch(ENDS);
    stop.accept(cluster.server(watched));
    cluster.stop(watched);
    cluster.start(watched);
  }

  private void failMember() throws Throwable {
    restart(
        server -> {
          machine.workers.dies("keelson-watch", new AssertionError("injected failure"));
          assertThat(server.awaitTermination()).isInstanceOf(MemberStop.Failed.class);
        });
  }

  private void failHistoryRead() throws Throwable {
    restart(
        server -> {
          machine.failingReader = HISTORY_READER;
          open(model.getFirst().revision(), ENDS);
          assertThat(server.awaitTermination()).isInstanceOf(MemberStop.Failed.class);
        });
  }

  private void compactPastCatchUp() throws IOException {
    watch(DELIVERS);
    machine.workers.hangs(HISTORY_READER, historyReads);
    open(model.getFirst().revision(), endsWith("compacted"));
    compact();
    historyReads.countDown();
  }

  private void exceedWatcherLimit() throws IOException {
    watch(DELIVERS);
    watch(DELIVERS);
    open(revision() + 1, endsWith("too many requests"));
  }

  /** A watch ends when its user loses access, but not when its token expires (W7). */
  private void withdrawAccess() throws IOException {
    watch(endsWith("log in and resume"));
    var anonymous = writer;
    var root = SignedIn.switchOn(anonymous);
    writer = root.channel();
    open(revision() + 1, endsWith("user name is empty"));

    root.addUser("reader");
    root.grantRole("reader", "root");
    var login = AuthenticateRequest.newBuilder().setName("reader").setPassword("reader").build();
    metadata.put("token", root.auth().authenticate(login).getToken());
    watch(endsWith("permission denied"));
    var revoke = AuthUserRevokeRoleRequest.newBuilder().setName("reader").setRole("root");
    var _ = root.auth().userRevokeRole(revoke.build());
    open(revision() + 1, endsWith("permission denied"));
    write();
    watches.forEach(this::check);

    root.grantRole("reader", "root");
    watch(DELIVERS);
    machine.clockAheadNanos = TimeUnit.SECONDS.toNanos(301);
    open(revision() + 1, endsWith("invalid auth token"));
    writer = soon().until(() -> SignedIn.as(anonymous, "root").channel(), _ -> true);
  }

  private void halfClose() throws IOException {
    watch(ENDS);
    for (var watch : watches) {
      watch.client().link.halfClose();
    }
  }

  private void sendMalformedJson() throws IOException {
    watch(DELIVERS);
    var malformed =
        Map.of(
            "nonsense", "the request must be a JSON object",
            "{\"create_request\":{\"key\":nonsense}}", "invalid JSON",
            "{\"create_request\":", "the JSON object is incomplete");
    for (var text : malformed.entrySet()) {
      for (var protocol : List.of(Protocol.HTTP, Protocol.WEB_SOCKET)) {
        if (protocol == Protocol.WEB_SOCKET && text.getKey().endsWith(":")) {
          continue; // the next message may complete the object
        }
        var client =
            new ResumingWatcher(cluster.clientPort(watched), protocol, false, revision() + 1);
        client.laterTexts.add(text.getKey());
        watches.add(new Watch(client, revision() + 1, endsWith(text.getValue())));
        client.watchIfEnded();
      }
    }
  }

  /** Without a quorum nothing is written, so a watcher that requires no leader misses nothing. */
  private void loseQuorum() throws IOException, StartException {
    watch(DELIVERS);
    cluster.moveLeader();
    write();
    cluster.stop(other);
    cluster.stop(third());
    for (var watch : watches) {
      if (requiresLeader(watch)) {
        soon().until(() -> !watch.client().ends().isEmpty());
      }
    }
    cluster.start(other);
  }

  private void installSnapshot(boolean compacted) throws IOException {
    leadElsewhere();
    watch(compacted ? endsWith("compacted") : DELIVERS);
    machine.isolated = true;
    write();
    if (compacted) {
      compact();
    }
    soon()
        .until(
            () -> {
              put(100_000);
              return hasReleasedLog(other) && hasReleasedLog(third());
            });
    machine.isolated = false;
    soon().until(() -> Files.notExists(cluster.home(watched).resolve("state/store-1")));
  }

  private boolean hasReleasedLog(int member) throws IOException {
    try (var files = Files.list(cluster.home(member).resolve("wal"))) {
      return files.noneMatch(file -> file.toString().endsWith("-0000000000000001.wal"));
    }
  }

  /** The cluster continues without the member for as long as its disk stays full. */
  private void fillDisk() throws IOException {
    var outcome = endsWith("disk space");
    watch(outcome);
    machine.diskFull = true;
    watches.forEach(this::check);
    write();
    open(revision(), outcome);
  }

  private void stallStore() throws IOException {
    leadElsewhere();
    watch(endsWith("fallen behind"));
    var released = new CountDownLatch(1);
    machine.workers.hangs("keelson-apply", released);
    try {
      write();
      soon().until(() -> watches.stream().noneMatch(watch -> watch.client().ends().isEmpty()));
    } finally {
      released.countDown();
    }
  }

  private void removeMember() throws IOException {
    watch(ENDS);
    long id = cluster.server(watched).status().id();
    soon()
        .until(
            () -> {
              if (memberIds().contains(id)) {
                cluster.client(other).removeMember(id);
              }
              return true;
            });
  }

  /** The member's volume returns after an empty process has taken the member's place. */
  private void replaceMember() throws Exception {
    leadElsewhere();
    long id = cluster.server(watched).status().id();
    cluster.stop(watched);
    var volume = Files.move(cluster.dataDir(watched), directory.resolve("volume"));
    cluster.start(watched);
    soon()
        .until(
            () -> {
              // If its peers respond late, an empty member rejoins only at its second start.
              if (!cluster.server(watched).isRunning()) {
                cluster.stop(watched);
                cluster.start(watched);
              }
              return memberIds();
            },
            ids -> ids.size() == 3 && !ids.contains(id));
    cluster.stop(watched);
    cluster.wipe(watched);
    Files.move(volume, cluster.dataDir(watched));

    machine.isolated = true; // until the watchers are open
    startWatched();
    assertThat(open(revision() + 1, ENDS))
        .allMatch(watch -> requiresLeader(watch) || watch.client().isWatching());
    machine.isolated = false;
    assertThat(cluster.server(watched).awaitTermination()).isInstanceOf(MemberStop.Replaced.class);
  }

  // The cluster and its clients

  private void start(int members, boolean sheds) throws StartException {
    cluster.close();
    var flags = Stream.concat(Stream.of(FLAGS), Stream.of("--shed-clients=" + sheds));
    cluster = new TestCluster(directory, members, flags.toArray(String[]::new));
    watched = random.nextInt(members);
    other = (watched + 1) % members;
    for (int member = 0; member < members; member++) {
      if (member == watched) {
        startWatched();
      } else {
        cluster.start(member);
      }
    }
    var candidate = cluster.server(random.nextInt(members));
    soon().until(() -> candidate.status().hasLeader() || (members > 1 && candidate.stand()));
    soon().until(cluster.server(other)::knowsAll);
    // A member that is stopped before it has joined serves no watch after its restart (MB19).
    soon().until(cluster.server(watched)::knowsAll);
    writer = cluster.client(other).channel();
  }

  private void startWatched() throws StartException {
    cluster.start(watched, machine.create(cluster.config(watched), MAX_WATCHERS));
  }

  private int third() {
    return 3 - watched - other;
  }

  /** Saves the time of an election; the cases hold with any leader. */
  private void leadElsewhere() {
    if (cluster.server(watched).status().isLeader()) {
      cluster.moveLeader();
    }
  }

  private List<Long> memberIds() {
    return cluster.client(other).members().stream().map(Member::getID).toList();
  }

  /** Opens watchers from a random revision, and waits until they have caught up. */
  private void watch(Outcome outcome) throws IOException {
    var opened = open(revision() + 1 - random.nextInt(model.size() + 1), outcome);
    write();
    opened.forEach(watch -> check(new Watch(watch.client(), watch.start(), DELIVERS)));
  }

  /** Returns when the member has responded to each create request. */
  private List<Watch> open(long start, Outcome outcome) throws IOException {
    var opened = new ArrayList<Watch>();
    for (var protocol : Protocol.values()) {
      for (boolean requireLeader : List.of(false, true)) {
        var client =
            new ResumingWatcher(cluster.clientPort(watched), protocol, random.nextBoolean(), start);
        client.metadata.putAll(metadata);
        if (requireLeader) {
          client.metadata.put(REQUIRE_LEADER, "true");
        }
        opened.add(new Watch(client, start, outcome));
        watches.add(opened.getLast());
        client.watchIfEnded();
      }
    }
    for (var watch : opened) {
      soon().until(() -> watch.client().isWatching() || !watch.client().ends().isEmpty());
    }
    return opened;
  }

  private static boolean requiresLeader(Watch watch) {
    return watch.client().metadata.containsKey(REQUIRE_LEADER);
  }

  private void write() {
    for (int left = 2 + random.nextInt(3); left > 0; left--) {
      put(random.nextInt(100));
    }
  }

  /** Creates a new key exactly once, even if the request must be repeated after a timeout. */
  private void put(int paddingBytes) {
    String label = ("%0" + ResumingWatcher.LABEL_LENGTH + "d").formatted(model.size());
    var key = ByteString.copyFromUtf8("k" + label);
    var value = ByteString.copyFromUtf8(label + "x".repeat(paddingBytes));
    var create =
        TxnRequest.newBuilder()
            .addCompare(Compare.newBuilder().setKey(key).setVersion(0))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)))
            .build();
    var kv = KVGrpc.newBlockingStub(writer).withWaitForReady();
    var response =
        soon().until(() -> kv.withDeadlineAfter(30, TimeUnit.SECONDS).txn(create), _ -> true);
    model.add(new Seen(response.getHeader().getRevision(), key.toStringUtf8(), label, ""));
  }

  /** Repeats the compaction until the cluster reports that it is done already. */
  private void compact() {
    soon()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> cluster.client(other).compact(revision()))
                    .hasMessageContaining("compacted"));
  }

  private long revision() {
    return model.getLast().revision();
  }

  private void check(Watch watch) {
    var client = watch.client();
    var outcome = watch.outcome();
    var expected = model.stream().filter(event -> event.revision() >= watch.start()).toList();
    soon()
        .untilAsserted(
            () ->
                assertThat(client)
                    .matches(
                        _ ->
                            !client.ends().isEmpty()
                                || (!outcome.ends() && client.seen().size() >= expected.size()),
                        "has ended, or has all events"));
    var seen = client.seen();
    assertThat(seen).as("%s", client).isEqualTo(expected.stream().limit(seen.size()).toList());
    for (var end : client.ends()) {
      // A busy machine can cost a member its leader at any time.
      if (!(requiresLeader(watch) && end.contains(NO_LEADER))) {
        assertThat(outcome.ends()).as("%s may end", client).isTrue();
        assertThat(end).contains(outcome.reason());
      }
    }
  }

  private static ConditionFactory soon() {
    return await()
        .atMost(Duration.ofSeconds(90))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .pollInSameThread()
        .ignoreException(StatusRuntimeException.class);
  }
}
