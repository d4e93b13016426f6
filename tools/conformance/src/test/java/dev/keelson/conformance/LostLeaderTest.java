package dev.keelson.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.WatchCreateRequest.FilterType;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.status.EtcdError;
import dev.keelson.conformance.store.KeepAlive;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import dev.keelson.conformance.store.WatchSession;
import dev.keelson.embedded.EmbeddedCluster;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cases about watches and leases in which members stop and return. */
@Tag("L14")
@Tag("full")
@Tag("safety")
class LostLeaderTest {
  private static final Keys KEYS = new Keys(ByteString.copyFromUtf8("lost/"));
  private static final Duration HANGS = Duration.ofSeconds(60);

  @Test
  @Tag("case-208")
  @Tag("case-237")
  void withoutQuorumStreamsThatWantALeaderEndAndOthersWaitForItsReturn() {
    try (var cluster = EmbeddedCluster.start(3);
        Store store = Store.connect(cluster.endpoints().getFirst());
        WatchSession demanding = store.watchWithLeader();
        WatchSession patient = store.watch();
        KeepAlive renewals = store.keepAlive()) {
      demanding.create(KEYS.watch("a"));
      patient.create(KEYS.watch("a"));
      long lease = store.grantLease();
      assertThat(renewals.renew(lease)).isEqualTo(600);

      cluster.stop(1);
      cluster.stop(2);
      assertIsNoLeader(demanding.end(HANGS));

      // L8: only after the request timeout of 7 s, in which a leader might have been elected.
      long asked = System.nanoTime();
      renewals.send(lease);
      assertIsNoLeader(renewals.end(HANGS));
      assertThat(since(asked)).isGreaterThan(Duration.ofSeconds(3));
      assertThat(endOf(() -> store.timeToLive(lease)).getCode()).isEqualTo(Status.Code.UNAVAILABLE);

      cluster.restart(1);
      cluster.awaitServing();
      try (Store other = Store.connect(cluster.endpoint(1))) {
        long put = other.put(KEYS.put("a", "1")).getHeader().getRevision();
        assertThat(patient.nextEvent(0).getKv().getModRevision()).isEqualTo(put);
        assertThat(other.timeToLive(lease).getGrantedTTL()).isEqualTo(600);
      }
    }
  }

  /**
   * The leader stops when a part of the lease's time is over: the next one starts the time again
   * (L13).
   */
  @Test
  @Tag("case-238")
  void aLeaseThatLosesItsLeaderLivesItsWholeTimeFromTheNextElection() {
    try (var cluster = EmbeddedCluster.start(3)) {
      int attempts = 1;
      while (!livesItsWholeTimeAgain(cluster, Duration.ofSeconds(10))) {
        assertThat(attempts++).as("attempts that came too late").isLessThan(5);
      }
    }
  }

  /** False if the machine was so slow that the old leader may have ended the lease correctly. */
  private static boolean livesItsWholeTimeAgain(EmbeddedCluster cluster, Duration ttl) {
    int leader = cluster.awaitLeader();
    int other = IntStream.range(0, 3).filter(i -> i != leader).findFirst().orElseThrow();
    try (Store store = Store.connect(cluster.endpoint(other));
        WatchSession watch = store.watch()) {
      watch.create(KEYS.watch("a").addFilters(FilterType.NOPUT));
      long granting = System.nanoTime();
      long lease = store.grantLease(0, ttl.toSeconds()).getID();
      store.put(KEYS.put("a", "1").setLease(lease));
      await()
          .atMost(HANGS)
          .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
          .until(() -> store.timeToLive(lease).getTTL() <= ttl.toSeconds() - 2);

      long losing = System.nanoTime();
      boolean led = cluster.leader().equals(OptionalInt.of(leader));
      cluster.stop(leader);
      boolean inTime = led && since(granting).compareTo(ttl) < 0;
      Event ended = watch.next(HANGS).orElseThrow().getEvents(0);

      if (inTime) {
        assertThat(ended.getType()).isEqualTo(Event.EventType.DELETE);
        assertThat(since(losing)).isGreaterThan(ttl);
        await()
            .atMost(HANGS)
            .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
            .until(() -> store.timeToLive(lease).getTTL() == -1);
      } else {
        cluster.restart(leader);
        cluster.awaitServing();
      }
      return inTime;
    }
  }

  /**
   * The remaining time of a long lease is recorded regularly: the next leader continues from there
   * (L14).
   */
  @Test
  @Tag("case-239")
  void aLongLeaseKeepsWhatItHasLivedThroughWhenTheLeaderGoes() {
    var builder = EmbeddedCluster.builder().members(3).flag("lease-checkpoint-interval", "1s");
    try (var cluster = builder.start()) {
      int leader = cluster.awaitLeader();
      int other = IntStream.range(0, 3).filter(i -> i != leader).findFirst().orElseThrow();
      try (Store store = Store.connect(cluster.endpoint(other))) {
        long lease = store.grantLease(0, 300).getID();
        // Several checkpoints are due by then, any one of which is enough.
        await()
            .atMost(HANGS)
            .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
            .until(() -> store.timeToLive(lease).getTTL() <= 294);

        cluster.stop(leader);

        await()
            .atMost(HANGS)
            .ignoreExceptionsMatching(StatusRuntimeException.class::isInstance)
            .until(() -> store.put(KEYS.put("a", "1")).getHeader().getRevision() > 0);
        var lived =
            await()
                .atMost(HANGS)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(() -> store.timeToLive(lease), answer -> true);
        assertThat(lived.getTTL()).isBetween(1L, 298L);
        assertThat(lived.getGrantedTTL()).isEqualTo(300);
      }
    }
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  private static void assertIsNoLeader(Status status) {
    assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(status.getDescription()).isEqualTo(EtcdError.NO_LEADER.message());
  }

  private static Status endOf(Runnable call) {
    try {
      call.run();
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }
}
