package dev.keelson.server.bootstrap.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.ApplyResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AbandonedReplacementTest {
  private static final List<String> URLS = List.of("http://c:2380");
  private static final Member SELF = new Member(3, "c", URLS, List.of(), false, 3);
  private static final Member REPLACEMENT =
      new Member(Lineage.next(3, true, 0), "c", URLS, List.of(), true, 9);
  private static final MemberTable TABLE = new MemberTable(7, List.of(SELF, REPLACEMENT));

  private final ManualClock clock = new ManualClock();
  private final ManualWorker worker = new ManualWorker();
  private final List<Completion<ApplyResult>> removals = new ArrayList<>();

  @Test
  void removalWithoutResponseTimesOutAndIsRetried() {
    try (var abandoned =
        new AbandonedReplacement(
            SELF.id(),
            () -> TABLE,
            (change, target, completion) -> removals.add(completion),
            name -> worker,
            clock,
            (thread, cause) -> {
              throw new AssertionError(cause);
            })) {
      abandoned.check(TABLE);
      worker.run();
      worker.run();
      assertThat(removals).hasSize(1);
      var lost = removals.getFirst();
      assertThat(lost.isCancelled()).isFalse();

      clock.advance(Duration.ofSeconds(5).toNanos());
      assertThat(lost.isCancelled()).isTrue();
      lost.complete(new Outcome.Failure<>(EtcdError.CANCELED));
      worker.run();

      assertThat(removals).hasSize(2);
    }
  }
}
