package dev.keelson.server.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Proposal;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class HeldProposalsTest {
  private static final long DEADLINE = 1_000;

  private final List<Outcome<ApplyResult>> answers = new ArrayList<>();
  private final PendingProposals pending = new PendingProposals(10, () -> 0);
  private final HeldProposals held = new HeldProposals(pending, 500, 700);

  /** Else an outage of the majority fills the heap with what clients have long given up. */
  @Test
  @Tag("MEM-bound")
  void whatNobodyWaitsForAnyMoreIsLetGoThoughNoLeaderComes() {
    pending.add(1, answers::add, DEADLINE);
    held.hold(new Proposal(1, true, Bytes.EMPTY));

    held.tick(DEADLINE - 1, 1, false);
    assertThat(held.isEmpty()).isFalse();

    pending.expire(DEADLINE);
    held.tick(DEADLINE, 1, false);
    assertThat(answers).containsExactly(new Outcome.Failure<>(EtcdError.DEADLINE_EXCEEDED));
    assertThat(held.isEmpty()).isTrue();
  }
}
