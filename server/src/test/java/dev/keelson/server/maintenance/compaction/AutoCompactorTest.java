package dev.keelson.server.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.raft.Role;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.RecordingReplica;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Time passes by hand, half a second a step; each step writes one revision. */
class AutoCompactorTest {
  private static final long STEP_NANOS = 500_000_000;

  private final RecordingReplica replica =
      new RecordingReplica().answering(new Outcome.Success<>(new ApplyResult.CompactionDone(1)));
  private final ManualClock clock = new ManualClock(-77); // none promises where it starts
  private long revision = 100;

  private AutoCompactor compactor(CompactionRule rule) {
    return new AutoCompactor(
        rule,
        replica,
        () -> revision,
        clock,
        cause -> {
          throw new AssertionError(cause);
        },
        new ManualWorker());
  }

  private List<Long> compactions() {
    assertThat(replica.commands).noneMatch(command -> command.getCompaction().getPhysical());
    return replica.commands.stream().map(command -> command.getCompaction().getRevision()).toList();
  }

  private void pass(AutoCompactor compactor, int steps) {
    for (int i = 0; i < steps; i++) {
      compactor.step();
      clock.advance(STEP_NANOS);
      revision++;
    }
  }

  private AutoCompactor keepingFiveSeconds() {
    return compactor(new PeriodicRule(TimeUnit.SECONDS.toNanos(5), clock.nanoTime()));
  }

  @Test
  @Tag("C10")
  @Tag("case-154")
  void whatWasReplacedAPeriodAgoGoesOnceEachInterval() {
    var compactor = keepingFiveSeconds();

    pass(compactor, 10);
    assertThat(compactions()).as("nothing is five seconds old yet").isEmpty();
    pass(compactor, 1);
    assertThat(compactions()).containsExactly(100L);
    pass(compactor, 30);

    assertThat(compactions()).hasSizeBetween(3, 4).startsWith(100L);
    // Of the last period nothing is gone, of the one before it nothing is left.
    assertThat(revision - compactions().getLast()).isBetween(10L, 23L);
  }

  @Test
  @Tag("C10")
  void aRevisionThatDoesNotMoveIsCompactedOnce() {
    var compactor = keepingFiveSeconds();

    for (int i = 0; i < 60; i++) {
      compactor.step();
      clock.advance(STEP_NANOS);
    }

    assertThat(compactions()).containsExactly(100L);
  }

  @Test
  @Tag("C10")
  void whatFailsIsTriedAgainSoonAndWhatIsCompactedAlreadyCounts() {
    var compactor = keepingFiveSeconds();
    replica.answering(new Outcome.Failure<>(EtcdError.TIMEOUT));
    pass(compactor, 13);
    assertThat(compactions()).hasSize(3);

    replica.answering(new Outcome.Success<>(new ApplyResult.Refused(EtcdError.COMPACTED)));
    pass(compactor, 5);

    assertThat(compactions()).hasSize(4);
  }

  @Test
  @Tag("C12")
  void onlyTheLeaderCompactsButAllKnowThePast() {
    var compactor = keepingFiveSeconds();
    replica.become(Role.FOLLOWER);
    pass(compactor, 40);
    assertThat(compactions()).isEmpty();

    replica.become(Role.LEADER);
    pass(compactor, 1);

    assertThat(compactions()).containsExactly(130L);
  }

  @Test
  @Tag("C10")
  void aLongRetentionIsSampledEverySixMinutes() {
    var rule = new PeriodicRule(TimeUnit.HOURS.toNanos(10), 0);

    assertThat(rule.periodNanos()).isEqualTo(TimeUnit.MINUTES.toNanos(6));
  }

  @Test
  @Tag("C11")
  void aNumberOfRevisionsIsKept() {
    var compactor = compactor(new RevisionRule(1_000));
    compactor.step();
    assertThat(compactions()).as("there are not that many").isEmpty();

    revision = 5_000;
    compactor.step();
    assertThat(compactions()).as("five minutes are not over").isEmpty();
    clock.advance(TimeUnit.MINUTES.toNanos(5));
    compactor.step();
    assertThat(compactions()).containsExactly(4_000L);
    compactor.step();
    clock.advance(TimeUnit.MINUTES.toNanos(5));
    compactor.step();

    assertThat(compactions()).as("nothing was written since").containsExactly(4_000L);
  }
}
