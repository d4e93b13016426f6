package dev.keelson.system.processes;

import static org.awaitility.Awaitility.await;

import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** Starts clusters for the tests of this package, and shows their logs when a test fails. */
final class Clusters {
  /** For tests that must have no election when the machine pauses. */
  static final String PATIENT = "--election-timeout=5000";

  /** Limit for a hang. */
  static final Duration PATIENCE = Duration.ofMinutes(3);

  private Clusters() {}

  /** A test's steps on a running cluster. */
  @FunctionalInterface
  interface Scenario {
    void run(ProcessCluster cluster);
  }

  static void with(int size, Scenario scenario, String... flags) {
    with(Programs.underTest(), size, scenario, flags);
  }

  /** As above, with members of another program. */
  static void with(Program program, int size, Scenario scenario, String... flags) {
    try (var cluster = ProcessCluster.start(program, size, List.of(flags))) {
      run(scenario, cluster);
    }
  }

  /** As {@link #with}, with {@link #PATIENT} members. */
  static void patient(int size, Scenario scenario, String... flags) {
    with(
        size, scenario, Stream.concat(Stream.of(PATIENT), Stream.of(flags)).toArray(String[]::new));
  }

  /** As {@link #with}, but the test starts the members itself. */
  static void prepared(int size, Scenario scenario, String... flags) {
    try (var cluster = ProcessCluster.prepare(Programs.underTest(), size, List.of(flags))) {
      run(scenario, cluster);
    }
  }

  private static void run(Scenario scenario, ProcessCluster cluster) {
    try {
      scenario.run(cluster);
    } catch (TestAbortedException e) {
      throw e;
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + cluster.logs(), e);
    }
  }

  /** A member that does not lead, once there is a leader. */
  static MemberProcess follower(ProcessCluster cluster) {
    MemberProcess leader = awaitLeader(cluster);
    return cluster.members().stream().filter(m -> !m.equals(leader)).findFirst().orElseThrow();
  }

  static MemberProcess awaitLeader(ProcessCluster cluster) {
    return await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(50))
        .until(cluster::leader, leader -> leader.isPresent())
        .orElseThrow();
  }

  /**
   * Repeats a call while there is no leader, which can happen at any moment: for calls that may run
   * twice.
   */
  static <T> T answered(Callable<T> call) {
    return await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(Clusters::passes)
        .until(call, _ -> true);
  }

  private static boolean passes(Throwable failure) {
    return failure instanceof StatusRuntimeException refused
        && (refused.getStatus().getCode() == Status.Code.UNAVAILABLE
            || refused.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED);
  }
}
