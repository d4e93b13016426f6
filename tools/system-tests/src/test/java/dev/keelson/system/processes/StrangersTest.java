package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.ClusterLayout;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.testing.Seeds;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Unwanted connections: noise on the ports, and members of another cluster. */
@Tag("full")
@Tag("safety")
class StrangersTest {
  private static final long SEED = Seeds.one(StrangersTest.class);

  /** Avoids elections on a busy machine. */
  private static final String PATIENT = "--election-timeout=10000";

  @Test
  void garbageOnEitherPortHarmsNobody() {
    Clusters.with(
        3,
        cluster -> {
          long term = term(cluster);
          var writers = Writers.start(cluster.endpoints(), 4, "garbage");
          try (writers) {
            for (MemberProcess member : cluster.members()) {
              new Garbage(SEED).throwAt(member.spec().clientPort());
              new Garbage(SEED).throwAt(member.spec().peerPort());
            }
            long before = writers.acknowledged();
            writers.awaitAcknowledged(before + 50);
          }
          assertThat(cluster.members()).allMatch(MemberProcess::isAlive);
          assertThat(writers.failures()).isZero();
          assertThat(term(cluster)).as("nobody was elected anew").isEqualTo(term);
          StoreCheck.everyAckIsThere(cluster.endpoints().getFirst(), writers.acks());
          StoreCheck.hashesAgree(cluster);
        },
        PATIENT);
  }

  /** The other cluster's member has our members' addresses in its configuration. */
  @Test
  void aMemberOfAnotherClusterIsRefused() {
    Clusters.with(
        3,
        cluster -> {
          long term = term(cluster);
          try (var elsewhere = ClusterLayout.of(1, List.of());
              var stranger =
                  new MemberProcess(
                      Programs.underTest(),
                      strangerTo(cluster, elsewhere.members().getFirst()),
                      cluster.scratch().resolve("stranger.log"))) {
            stranger.start();
            await()
                .atMost(Clusters.PATIENCE)
                .until(
                    () ->
                        refusal().matcher(stranger.logText()).find()
                            && cluster.members().stream()
                                .anyMatch(m -> refusal().matcher(m.logText()).find()));
            try (Store store = Store.connect(cluster.endpoints().getFirst())) {
              assertThat(store.memberList().getMembersCount()).isEqualTo(3);
              assertThat(Clusters.answered(store::revision)).isPositive();
            }
            assertThat(term(cluster)).as("nobody was elected anew").isEqualTo(term);
          }
        },
        PATIENT);
  }

  private static MemberSpec strangerTo(ProcessCluster cluster, MemberSpec own) {
    return new MemberSpec(
        "stranger",
        own.dataDir(),
        own.clientPort(),
        own.peerPort(),
        "stranger=" + own.peerUrl() + "," + cluster.member(0).spec().initialCluster(),
        own.token(),
        List.of());
  }

  private static Pattern refusal() {
    return Pattern.compile(
        Programs.isEtcd()
            ? "cluster ID mismatch"
            : "(rejected peer connection|connection rejected by peer) .* reason=cluster-id");
  }

  private static long term(ProcessCluster cluster) {
    try (Store store = Store.connect(cluster.endpoints().getFirst())) {
      assertThat(Clusters.answered(store::revision)).isPositive();
      return store.status().getRaftTerm();
    }
  }
}
