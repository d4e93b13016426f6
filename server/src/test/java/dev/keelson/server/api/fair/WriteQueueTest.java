package dev.keelson.server.api.fair;

import static dev.keelson.server.api.fair.FairQueueTest.flow;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.RecordingReplica;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue in front of a simulated log, which commits everything that it has in one batch. */
class WriteQueueTest {
  private static final long MILLI = 1_000_000;
  private static final Outcome<ApplyResult> APPLIED =
      new Outcome.Success<>(new ApplyResult.PutDone(1, List.of()));
  private static final Command PUT = put(256);
  private static final Flow FLOOD = flow("", "/flood/k", 0);
  private static final Flow LIGHT = flow("", "/light/k", 0);
  private static final long MIN_PUTS = WriteWindow.MIN / WriteCost.of(PUT);

  private final ManualClock clock = new ManualClock();
  private final RecordingReplica replica = new RecordingReplica();
  private final WriteQueue queue = new WriteQueue(replica, clock);
  private final List<Outcome<ApplyResult>> outcomes = new ArrayList<>();

  private static Command put(int bytes) {
    var value = ByteString.copyFrom(new byte[bytes]);
    return Command.newBuilder().setPut(PutRequest.newBuilder().setValue(value)).build();
  }

  private void flood(int clients, Command command) {
    for (int i = 0; i < clients; i++) {
      queue.propose(command, () -> FLOOD, _ -> flood(1, command));
    }
  }

  private void offer(int writes) {
    for (int i = 0; i < writes; i++) {
      queue.propose(PUT, () -> FLOOD, outcomes::add);
    }
  }

  /** Ends the proposals in the log, and returns their number. */
  private int commit(long fixedNanos, long nanosEach, Outcome<ApplyResult> outcome) {
    var batch = List.copyOf(replica.waiting);
    replica.waiting.clear();
    replica.commands.clear();
    clock.advance(fixedNanos + nanosEach * batch.size());
    batch.forEach(write -> write.complete(outcome));
    return batch.size();
  }

  @Test
  void belowTheMinimumWindowNoFlowIsComputed() {
    for (int i = 0; i < MIN_PUTS; i++) {
      queue.propose(
          PUT,
          () -> {
            throw new AssertionError();
          },
          outcomes::add);
    }

    assertThat(replica.waiting).hasSize((int) MIN_PUTS);
  }

  @Test
  void aLightWriteEntersTheLogImmediatelyBehindAShortBacklog() {
    flood(5_000, PUT);
    for (int round = 0; round < 80; round++) {
      int ahead = replica.waiting.size();
      queue.propose(PUT, () -> LIGHT, outcomes::add);

      assertThat(replica.waiting).hasSize(ahead + 1);
      assertThat((long) ahead).isLessThan(3 * MIN_PUTS);
      commit(MILLI, 25_000, APPLIED);
    }
  }

  @Test
  void aSlowWarmUpDoesNotKeepTheWindowLarge() {
    flood(5_000, PUT);
    int ahead = 0;
    for (int round = 0; round < 40; round++) {
      queue.propose(PUT, () -> LIGHT, outcomes::add);
      ahead = commit(round < 10 ? 200 * MILLI : MILLI, 25_000, APPLIED);
    }

    assertThat((long) ahead).isLessThan(3 * MIN_PUTS);
  }

  @Test
  void twoClientsFillALogWithHighLatencyBetweenProbes() {
    flood(3_000, PUT);
    int writes = 0;
    for (int round = 0; round < 200; round++) {
      queue.propose(PUT, () -> LIGHT, outcomes::add);
      int batch = commit(200 * MILLI, 25_000, APPLIED);
      writes += round < 100 ? 0 : batch;
    }

    assertThat(writes / 100).isGreaterThan(2_500);
  }

  @Test
  void aFloodAdvancesOnlyAfterTheEventLoopHasRespondedAndReadAgain() {
    var afterResponses = new ArrayList<Runnable>();
    var afterReading = new ArrayList<Runnable>();
    var call =
        new Flow.Source() {
          @Override
          public Flow flow() {
            return FLOOD;
          }

          @Override
          public void afterResponses(Runnable work) {
            afterResponses.add(work);
          }

          @Override
          public void afterReading(Runnable work) {
            afterReading.add(work);
          }
        };
    for (int i = 0; i < 2_000; i++) {
      queue.propose(PUT, call, outcomes::add);
    }

    int applied = commit(MILLI, 0, APPLIED);
    queue.propose(PUT, call, outcomes::add);
    assertThat(outcomes).hasSize(applied);
    assertThat(replica.waiting).isEmpty();

    afterResponses.forEach(Runnable::run);
    assertThat(replica.waiting).isEmpty();
    assertThat(afterReading).hasSize(1);

    afterReading.getFirst().run();
    assertThat(replica.waiting.size()).isBetween((int) MIN_PUTS, applied);
  }

  @Test
  void aSingleClientFillsALogWithHighLatency() {
    flood(3_000, PUT);
    int largest = 0;
    for (int round = 0; round < 12; round++) {
      largest = Math.max(largest, commit(50 * MILLI, 25_000, APPLIED));
    }

    assertThat(largest).isEqualTo(3_000);
  }

  @Test
  void writesLargerThanTheWindowArePipelinedIfThatIsFaster() {
    flood(8, put(2 << 20));
    int largest = 0;
    for (int round = 0; round < 20; round++) {
      largest = Math.max(largest, commit(50 * MILLI, MILLI, APPLIED));
    }

    assertThat(largest).isEqualTo(8);
  }

  @Test
  void waitingWritesTimeOutWithThoseInTheLog() {
    offer(2_000);

    commit(7_000 * MILLI, 0, new Outcome.Failure<>(EtcdError.TIMEOUT));

    assertThat(outcomes).hasSize(2_000).containsOnly(new Outcome.Failure<>(EtcdError.TIMEOUT));
  }

  @Test
  void waitingWritesSurviveALongCommand() {
    offer(2_000);

    while (commit(60_000 * MILLI, 0, APPLIED) > 0) {
      assertThat(outcomes).containsOnly(APPLIED);
    }

    assertThat(outcomes).hasSize(2_000);
  }

  @Test
  void immediateFailuresEmptyALongQueueWithoutRecursion() {
    offer(30_000);
    Outcome<ApplyResult> stopped = new Outcome.Failure<>(EtcdError.STOPPED);
    replica.answering(stopped);

    commit(0, 0, stopped);

    assertThat(outcomes).hasSize(30_000);
    assertThat(queue.waiting()).isZero();
  }

  /** With an empty window the newcomer could skip the queue, and with a full one bypass it. */
  @ParameterizedTest
  @ValueSource(longs = {0, WriteWindow.MIN - WriteCost.COMMAND - 1_000})
  void aWriteDoesNotOvertakeOneThatHasJustLeftTheQueue(long otherBytes) {
    var first = put(1);
    var second = put(2);
    var slow = new InterruptedReplica(first);
    var ordered = new WriteQueue(slow, clock);
    slow.interruption = () -> ordered.propose(second, () -> FLOOD, outcomes::add);
    ordered.propose(put((int) otherBytes), () -> LIGHT, outcomes::add);
    ordered.propose(put(2 << 20), () -> FLOOD, outcomes::add);
    ordered.propose(first, () -> FLOOD, outcomes::add);
    assertThat(ordered.waiting()).isOne();

    replica.waiting.removeLast().complete(new Outcome.Failure<>(EtcdError.CANCELED));
    replica.waiting.removeFirst().complete(APPLIED);

    assertThat(replica.commands.stream().skip(2)).containsExactly(first, second);
    assertThat(ordered.waiting()).isZero();
  }

  /** Runs what another thread could do just before a command enters the log. */
  private final class InterruptedReplica implements Replica {
    private final Command interrupted;
    private Runnable interruption = () -> {};

    InterruptedReplica(Command interrupted) {
      this.interrupted = interrupted;
    }

    @Override
    public void propose(Command command, Completion<ApplyResult> completion) {
      if (command.equals(interrupted)) {
        interruption.run();
      }
      replica.propose(command, completion);
    }

    @Override
    public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
      replica.proposeAsLeader(command, completion);
    }

    @Override
    public void awaitReadIndex(Completion<Long> completion) {
      replica.awaitReadIndex(completion);
    }

    @Override
    public RaftStatus status() {
      return replica.status();
    }
  }

  @Test
  void aCancelledWriteIsNotProposed() {
    offer(1_000);
    var cancelled = put(1);
    queue.propose(
        cancelled,
        () -> FLOOD,
        new Completion<>() {
          @Override
          public void complete(Outcome<ApplyResult> outcome) {
            outcomes.add(outcome);
          }

          @Override
          public boolean isCancelled() {
            return true;
          }
        });

    while (commit(MILLI, 0, APPLIED) > 0) {
      assertThat(replica.commands).doesNotContain(cancelled);
    }

    assertThat(outcomes).containsOnlyOnce(new Outcome.Failure<>(EtcdError.CANCELED));
  }
}
