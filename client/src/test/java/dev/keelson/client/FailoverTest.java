package dev.keelson.client;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.client.FaultyCluster.Setup;
import dev.keelson.client.FaultyMember.Mode;
import io.grpc.ClientCall;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Calls avoid a bad member. The clients' timeouts are an hour, so a stalled call fails the test.
 */
@Timeout(60)
@Tag("full")
class FailoverTest {
  private final FaultyCluster cluster = new FaultyCluster();

  @AfterEach
  void close() throws IOException {
    cluster.close();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().pollInterval(ofMillis(10)).atMost(ofSeconds(50)).until(condition);
  }

  /** The member that has received the most calls of a method. */
  private FaultyMember serving(String method) {
    eventually(() -> cluster.calls(method) > 0);
    return cluster.members().stream()
        .reduce((one, other) -> one.calls(method) >= other.calls(method) ? one : other)
        .orElseThrow();
  }

  @ParameterizedTest
  @EnumSource
  void theFirstWriteAvoidsAPausedFirstMember(Setup setup) {
    cluster.member(0).become(Mode.PAUSED);
    try (var client = cluster.client(setup).build()) {
      client.kv().put("a", "1");

      assertThat(cluster.written()).containsExactly("a");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY_BALANCED", "SOCKETS_BALANCED"})
  void theFirstWriteFollowsACheckEvenWithOneEndpoint(Setup setup) {
    try (var client = cluster.client(setup).build()) {
      var unused = client.kv().async().put("a", "1");

      eventually(() -> cluster.calls(FaultyMember.PUT) > 0);
      assertThat(cluster.calls(FaultyMember.CHECK)).isPositive();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY", "SOCKETS_BALANCED"})
  void theFirstStreamAvoidsAPausedFirstMember(Setup setup) {
    cluster.member(0).become(Mode.PAUSED);
    // On a busy machine, the search may end before any member has responded.
    await()
        .atMost(ofSeconds(50))
        .ignoreExceptions()
        .until(
            () -> {
              try (var client = cluster.client(setup).build()) {
                var response = new CompletableFuture<WatchResponse>();
                var listener =
                    new ClientCall.Listener<WatchResponse>() {
                      @Override
                      public void onMessage(WatchResponse message) {
                        response.complete(message);
                      }
                    };
                var call = client.raw().open(WatchGrpc.getWatchMethod(), listener);
                call.request(1);
                call.sendMessage(WatchRequest.getDefaultInstance());
                return response.get(5, TimeUnit.SECONDS).getCreated();
              }
            });
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY", "SOCKETS"})
  void aSuccessfulCallReplacesACheckThatAProxyRejects(Setup setup) {
    cluster.members().forEach(member -> member.become(Mode.PROXIED));
    try (var client = cluster.client(setup).build()) {
      client.kv().get("a");

      // Calls stay with the member that is known to work, and no longer wait for its checks.
      eventually(() -> checksOnlyOtherMembers(client));
    }
  }

  private boolean checksOnlyOtherMembers(KeelsonClient client) {
    FaultyMember working = serving(FaultyMember.RANGE);
    long own = working.calls(FaultyMember.CHECK);
    long all = cluster.calls(FaultyMember.CHECK);
    eventually(
        () -> client.kv().get("a").isEmpty() && cluster.calls(FaultyMember.CHECK) >= all + 5);
    return working.calls(FaultyMember.CHECK) == own;
  }

  @ParameterizedTest
  @EnumSource
  void aReadLeavesAMemberThatIsPausedWhileConnected(Setup setup) {
    try (var client = cluster.client(setup).build()) {
      client.kv().get("a");
      serving(FaultyMember.RANGE).become(Mode.PAUSED);

      for (int i = 0; i < 10; i++) {
        assertThat(client.kv().get("a")).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY", "SOCKETS"})
  void onlyHealthChecksProbeASuspectMemberUntilItRecovers(Setup setup) {
    FaultyMember suspect = cluster.member(0);
    try (var client = cluster.client(setup).build()) {
      eventually(
          () ->
              client.kv().get("a").isEmpty()
                  && cluster.members().stream().allMatch(one -> one.calls(FaultyMember.RANGE) > 0));
      suspect.become(Mode.LEADERLESS);

      // The first window has the read that raises the suspicion. On a busy machine, so may others.
      eventually(() -> readsDuringTwoChecks(client, suspect) == 0);

      long reads = suspect.calls(FaultyMember.RANGE);
      suspect.become(Mode.HEALTHY);
      eventually(() -> client.kv().get("a").isEmpty() && suspect.calls(FaultyMember.RANGE) > reads);
    }
  }

  private static long readsDuringTwoChecks(KeelsonClient client, FaultyMember member) {
    long reads = member.calls(FaultyMember.RANGE);
    long checks = member.calls(FaultyMember.CHECK);
    eventually(
        () -> client.kv().get("a").isEmpty() && member.calls(FaultyMember.CHECK) >= checks + 2);
    return member.calls(FaultyMember.RANGE) - reads;
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY", "SOCKETS"})
  void aReadWithAShortTimeoutOvertakesAMemberThatOnlyPassesTheCheck(Setup setup) {
    FaultyMember hung = cluster.member(0);
    hung.become(Mode.HUNG);
    try (var client = cluster.client(setup).build()) {
      // On a busy machine, any read may time out. Without a second attempt, all of these do.
      await()
          .pollInterval(ofMillis(10))
          .atMost(ofSeconds(50))
          .ignoreException(UnavailableException.class)
          .until(
              () -> {
                long before = hung.calls(FaultyMember.RANGE);
                client.kv().within(ofSeconds(2)).get("a");
                return hung.calls(FaultyMember.RANGE) > before;
              });
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY_BALANCED", "SOCKETS_BALANCED"})
  void aConnectionWithoutALeaderIsReplacedAndClosed(Setup setup) {
    try (var client = cluster.client(setup).build()) {
      client.kv().get("a");
      FaultyMember isolated = serving(FaultyMember.RANGE);
      isolated.become(Mode.LEADERLESS);

      assertThat(client.kv().get("a")).isEmpty();

      eventually(() -> isolated.connections() == 0);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY_BALANCED", "SOCKETS_BALANCED"})
  void aConnectionThatPassesTheCheckIsReplacedIfItsCallsKeepFailing(Setup setup) {
    cluster.member(0).become(Mode.HUNG);
    try (var client = cluster.client(setup).readAttemptTimeout(ofMillis(200)).build()) {
      assertThat(client.kv().get("a")).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY_BALANCED", "SOCKETS_BALANCED"})
  void aClientForOneMemberKeepsItsConnection(Setup setup) {
    cluster.member(0).become(Mode.LEADERLESS);
    try (var client = cluster.client(setup).replaceConnections(false).build()) {
      var reading = client.kv().async().get("a");

      eventually(() -> cluster.member(0).calls(FaultyMember.RANGE) >= 4);

      assertThat(reading).isNotDone();
      assertThat(cluster.calls(FaultyMember.CHECK)).isZero();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY", "SOCKETS_BALANCED"})
  void aWatchLeavesAPausedMember(Setup setup) {
    try (var client = cluster.client(setup).build()) {
      client.watches().listen(WatchSpec.key("a"), changes -> {});
      FaultyMember paused = serving(FaultyMember.WATCH);
      paused.become(Mode.PAUSED);
      // The reads reveal the pause, as keepalive pings do in an idle client.
      eventually(() -> client.kv().get("a").isEmpty() && cluster.calls(FaultyMember.WATCH) > 1);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY_BALANCED"})
  void leaseRenewalsLeaveAPausedMember(Setup setup) {
    try (var client = cluster.client(setup).build()) {
      var lease = new AtomicReference<>(client.leases().keep(ofSeconds(3)));
      // A busy machine may lose so short a lease.
      Runnable keepOne =
          () -> lease.updateAndGet(old -> old.isAlive() ? old : client.leases().keep(ofSeconds(3)));
      eventually(
          () -> {
            keepOne.run();
            return cluster.calls(FaultyMember.KEEP_ALIVE) > 0;
          });
      FaultyMember paused = serving(FaultyMember.KEEP_ALIVE);
      paused.become(Mode.PAUSED);

      eventually(
          () -> {
            keepOne.run();
            return cluster.calls(FaultyMember.KEEP_ALIVE) > paused.calls(FaultyMember.KEEP_ALIVE);
          });
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("safety")
  @Tag("LR16")
  void aWriteThatWasNotProcessedIsSentAgain(Setup setup) {
    for (Mode refusal : List.of(Mode.SHEDDING, Mode.REFUSING)) {
      try (var client = cluster.client(setup).build()) {
        client.kv().get("a");
        long before = cluster.calls(FaultyMember.PUT);
        cluster.members().forEach(member -> member.become(refusal));

        var writing = client.kv().async().put(refusal.name(), "1");
        // gRPC itself repeats a refused call once.
        eventually(() -> writing.isDone() || cluster.calls(FaultyMember.PUT) >= before + 3);
        cluster.members().forEach(member -> member.become(Mode.HEALTHY));

        writing.join();
      }
    }
    assertThat(cluster.written()).containsExactlyInAnyOrder("SHEDDING", "REFUSING");
  }

  @ParameterizedTest
  @EnumSource(names = {"NETTY", "SOCKETS"})
  @Tag("safety")
  @Tag("LR16")
  void aWriteThatMayHaveBeenProcessedIsNotSentAgain(Setup setup) {
    for (Mode fault : List.of(Mode.CRASHING, Mode.FAILING, Mode.FORWARDING)) {
      cluster.members().forEach(member -> member.become(fault));
      try (var client = cluster.client(setup).build()) {
        assertThatThrownBy(() -> client.kv().put(fault.name(), "1"))
            .isInstanceOf(IndefiniteException.class);
      }
    }
    assertThat(cluster.written()).containsExactlyInAnyOrder("CRASHING", "FAILING", "FORWARDING");
  }
}
