package dev.keelson.conformance;

import static dev.keelson.conformance.Tag.CLUSTER;
import static dev.keelson.conformance.Tag.FRESH_MEMBER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Every case, against one member and against a follower of three. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("P6")
@Tag("M5")
@Tag("M6")
@Tag("M7")
@Tag("R1")
@Tag("R2")
@Tag("R4")
@Tag("R5")
@Tag("R9")
@Tag("R10")
@Tag("R11")
@Tag("R13")
@Tag("R14")
@Tag("R25")
@Tag("R27")
@Tag("U4")
@Tag("T1")
@Tag("T4")
@Tag("T12")
@Tag("C1")
@Tag("C8")
@Tag("W1")
@Tag("W3")
@Tag("W7")
@Tag("W15")
@Tag("W19")
@Tag("L12")
@Tag("AU5")
@Tag("AU7")
@Tag("AU8")
@Tag("AU9")
@Tag("AU10")
@Tag("AU17")
@Tag("AU20")
@Tag("AU26")
@Tag("AU39")
@Tag("AU40")
@Tag("full")
@Tag("safety")
class KeelsonConformanceTest {
  private static final List<String> CHEAP_PASSWORDS = List.of("--bcrypt-cost=4");

  private Path directory = Path.of("");
  private List<EmbeddedCluster> clusters = List.of();

  @BeforeAll
  void startClusters(@TempDir Path scratch) {
    directory = scratch;
    var members = new EmbeddedMembers(directory);
    clusters =
        List.of(
            members.start(1, CHEAP_PASSWORDS),
            members.start(3, SideBySide.withASteadyLeader(CHEAP_PASSWORDS)));
  }

  @AfterAll
  void stopClusters() {
    clusters.forEach(EmbeddedCluster::close);
  }

  @TestFactory
  Stream<DynamicTest> everyCaseHoldsOnOneMember() {
    Environment environment =
        Environment.own(clusters.getFirst().endpoints()).with(new EmbeddedMembers(directory));
    return run(environment, Catalogue.all().stream().filter(one -> !one.is(CLUSTER)));
  }

  /**
   * Uses the last member, so that most writes and reads are forwarded to the leader. A sample is
   * enough for each commit, because {@link SecureConformanceTest} uses three members too.
   */
  @TestFactory
  Stream<DynamicTest> everyCaseHoldsOnThreeMembers() {
    return run(
        Environment.own(clusters.getLast().endpoints().reversed()),
        SideBySide.sample(getClass(), one -> one.is(CLUSTER)).filter(one -> !one.is(FRESH_MEMBER)));
  }

  private static Stream<DynamicTest> run(Environment environment, Stream<Case> chosen) {
    return SideBySide.tests(environment, "keelson", chosen.toList(), KeelsonConformanceTest::judge);
  }

  /** Keelson supports everything that the cases need: a case without a result has failed. */
  private static void judge(Case one, Outcome outcome) {
    assertThat(outcome).as(one.toString()).isEqualTo(new Outcome.Passed());
  }
}
