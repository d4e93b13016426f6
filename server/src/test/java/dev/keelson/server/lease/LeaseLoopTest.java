package dev.keelson.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.work.Round;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.RecordingReplica;
import dev.keelson.server.replication.transport.RecordingTransport;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every request is answered, even if the member stops. */
class LeaseLoopTest {
  private static final Outcome<LeaseTime> STOPPED = new Outcome.Failure<>(EtcdError.STOPPED);

  private final RecordingReplica replica =
      new RecordingReplica().answering(new Outcome.Failure<>(EtcdError.STOPPED));
  private final ManualWorker worker = new ManualWorker();
  private final LeaseLoop leaseLoop =
      new LeaseLoop(
          MvccStore.open(
              MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")), MvccConfig.defaults()),
          replica,
          new RecordingTransport(),
          new LeaseLoop.Timing(System::nanoTime, Long.MAX_VALUE / 4, 1_000_000_000, 0),
          (_, cause) -> {
            throw new IllegalStateException(cause);
          },
          1,
          worker);
  private final List<Outcome<LeaseTime>> outcomes = new ArrayList<>();

  LeaseLoopTest() {
    leaseLoop.start();
  }

  @Test
  void timerRunsOnlyWhileARequestWaits() {
    assertThat(worker.run()).isEqualTo(Round.WHEN_WOKEN);

    leaseLoop.timeToLive(7, outcomes::add);
    worker.run();
    leaseLoop.timeToLive(8, outcomes::add); // waits for the next quorum round

    assertThat(worker.run()).isLessThanOrEqualTo(100_000_000);
  }

  @Test
  void whatNoRoundHasTakenUpIsAnsweredAtTheEnd() {
    leaseLoop.keepAlive(7, outcomes::add);

    leaseLoop.close();

    assertThat(outcomes).containsExactly(STOPPED);
  }

  @Test
  void whatTheReplicaGivesBackAtTheEndIsAnswered() {
    leaseLoop.timeToLive(7, outcomes::add);
    worker.run();
    assertThat(replica.readers).hasSize(1);
    replica.readers.getFirst().complete(new Outcome.Failure<>(EtcdError.LEADER_CHANGED));

    leaseLoop.close();

    assertThat(outcomes).containsExactly(STOPPED);
  }

  /** The request is accepted while the worker still runs, but is queued only after its end. */
  @Test
  void whoeverIsOvertakenByTheEndIsAnswered() {
    worker.beforeNextWake(worker::close);

    leaseLoop.keepAlive(7, outcomes::add);
    leaseLoop.timeToLive(7, outcomes::add);

    assertThat(outcomes).containsExactly(STOPPED, STOPPED);
  }
}
