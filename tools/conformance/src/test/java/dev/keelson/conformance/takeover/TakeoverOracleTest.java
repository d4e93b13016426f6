package dev.keelson.conformance.takeover;

import static dev.keelson.conformance.takeover.EtcdCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.External;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes over real etcd clusters after random histories, and compares the result with what etcd
 * serves after a restart on copies of the same directories. {@code -Dkeelson.etcd=FILE} selects
 * another etcd, with {@code etcdutl} or {@code etcdctl} in its directory. A seed repeats the steps,
 * but not etcd's timing.
 *
 * <p>Only puts without a response may differ: whether etcd commits them depends on its election.
 */
@Timeout(900)
@Tag("full")
@Tag("safety")
class TakeoverOracleTest {
  private static final int ATTEMPTS = 5;

  static LongStream seeds() {
    return Seeds.of(TakeoverOracleTest.class, 1, 20);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void keelsonServesWhatEtcdWouldServe(long seed) throws IOException {
    External.needsEtcd();
    External.needsEtcdctl();
    var random = new Random(new SplittableRandom(seed).nextLong());
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      if (comparesHistory(seed, random)) {
        return;
      }
    }
    fail("etcd crashed or lost acknowledged revisions in %d histories in a row", ATTEMPTS);
  }

  /** False if etcd crashes or its members disagree about revisions, so there is no reference. */
  private static boolean comparesHistory(long seed, Random random) throws IOException {
    try (var history = new EtcdHistory(random)) {
      try {
        history.run();
        var etcd = history.cluster.restartOnCopies(history.writes.lastAcknowledged);
        if (!revisions(etcd).entrySet().containsAll(history.writes.acknowledged.entrySet())) {
          System.out.println("etcd lost acknowledged revisions after " + history.steps);
          return false;
        }
        takeOver(history, etcd, random);
      } catch (EtcdCluster.EtcdPanic e) {
        System.out.println("etcd crashed after " + history.steps);
        return false;
      } catch (RuntimeException | AssertionError e) {
        System.out.println(history.cluster.logs());
        throw new AssertionError("seed " + seed + " " + history.steps + ": " + e, e);
      }
      System.out.println("takeover seed " + seed + ": " + history.steps);
      return true;
    }
  }

  private static void takeOver(EtcdHistory history, Served etcd, Random random) {
    var cluster = history.cluster;
    var order = new ArrayList<>(cluster.members);
    Collections.shuffle(order, random);
    var threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    var servers =
        order.stream()
            .map(
                one ->
                    CompletableFuture.supplyAsync(() -> start(cluster.sharedFlags(one)), threads))
            .toList();
    try {
      patiently()
          .until(
              () ->
                  servers.stream().allMatch(CompletableFuture::isDone)
                      || servers.stream().anyMatch(CompletableFuture::isCompletedExceptionally));
      servers.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
      for (var voter : cluster.voters()) {
        patiently()
            .untilAsserted(
                () ->
                    assertThat(
                            members(
                                Login.call(voter.endpoint(), Store::memberList).getMembersList()))
                        .isEqualTo(members(etcd.members())));
        long last = history.writes.lastAcknowledged;
        var keelson =
            patiently()
                .until(
                    () -> Login.call(voter.endpoint(), store -> Served.read(store, last)),
                    Objects::nonNull);
        compare(keelson, etcd, history.writes);
      }
    } finally {
      threads.shutdownNow();
      servers.forEach(
          server -> {
            var _ = server.thenAccept(KeelsonServer::close);
          });
    }
  }

  private static KeelsonServer start(String[] flags) {
    try {
      return KeelsonServer.start(ServerConfig.of(flags));
    } catch (ConfigException | StartException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A voter that never started is a learner after the takeover. */
  private static List<String> members(List<Member> members) {
    return members.stream()
        .map(
            member ->
                "%x %s %s %s"
                    .formatted(
                        member.getID(),
                        member.getName(),
                        member.getPeerURLsList(),
                        member.getIsLearner() || member.getName().isEmpty() ? "learner" : "voter"))
        .sorted()
        .toList();
  }

  private static Map<String, Long> revisions(Served served) {
    return served.keys().stream()
        .collect(Collectors.toMap(kv -> kv.getKey().toStringUtf8(), KeyValue::getModRevision));
  }

  private static void compare(Served keelson, Served etcd, Writes writes) {
    assertThat(revisions(keelson))
        .as("acknowledged writes")
        .containsAllEntriesOf(writes.acknowledged);
    assertThat(keelson.clusterId()).isEqualTo(etcd.clusterId());
    assertThat(keelson.history()).as("keys at each revision").isEqualTo(etcd.history());
    assertThat(keelson.state()).as("leases, users and roles").isEqualTo(etcd.state());

    long last = writes.lastAcknowledged;
    var later = keelson.keys().stream().filter(kv -> kv.getModRevision() > last).toList();
    assertThat(later.stream().map(kv -> kv.getKey().toStringUtf8()))
        .as("writes after the last acknowledged one")
        .allMatch(writes.uncertain::contains);
    assertThat(keelson.revision()).isEqualTo(last + later.size());
  }
}
