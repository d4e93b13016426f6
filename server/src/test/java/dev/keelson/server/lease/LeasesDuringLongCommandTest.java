package dev.keelson.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.LeaseGrant;
import dev.keelson.api.command.LeaseRevocation;
import dev.keelson.api.status.StatusCode;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.replication.replica.EarlyRead;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.RecordingReplica;
import dev.keelson.server.replication.transport.RecordingTransport;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoredLease;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader's leases while apply is busy with one large command, or fails. */
@Tag("MEM-apply")
class LeasesDuringLongCommandTest {
  private static final long SECOND = 1_000_000_000;
  private static final long TTL = 5;
  private static final Outcome<LeaseTime> RENEWED =
      new Outcome.Success<>(new LeaseTime.Living(TTL, TTL));

  private final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")),
          MvccConfig.defaults().withSpillBytes(0));
  private final RecordingReplica replica = new RecordingReplica();
  private final ManualWorker worker = new ManualWorker();
  private final ManualClock clock = new ManualClock();
  private final Map<Long, Outcome<LeaseTime>> outcomes = new HashMap<>();
  private LeaseLoop leases;

  @BeforeEach
  void leadWithTwoLeases() {
    store.putLease(new StoredLease(1, TTL, 0, 1));
    store.putLease(new StoredLease(2, TTL, 0, 1));
    store.commitBatch(new LogPosition(1, 1));
    leases =
        new LeaseLoop(
            store,
            replica,
            new RecordingTransport(),
            new LeaseLoop.Timing(clock, 60 * SECOND, SECOND, 300 * SECOND),
            (_, cause) -> {
              throw new AssertionError(cause);
            },
            1,
            worker);
    leases.start();
    leases.termBegan(1);
    worker.run();
  }

  @Test
  @Tag("LE-renew")
  void onlyLeasesThatNoUnappliedEntryNamesAreRenewedEarly() {
    Stream.of(1L, 2L, 3L).forEach(id -> leases.keepAlive(id, outcome -> outcomes.put(id, outcome)));
    worker.run();

    var revoke =
        Command.newBuilder().setLeaseRevocation(LeaseRevocation.newBuilder().setLeaseId(2));
    var grant = Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setLeaseId(3));
    ((EarlyRead) replica.readers.getFirst())
        .completeEarly(List.of(entry(2, revoke), entry(3, grant)));
    pass(1);

    assertThat(outcomes).containsOnly(Map.entry(1L, RENEWED));
    assertThat(replica.readers).as("the others wait for another round").hasSize(2);
  }

  @Test
  void aRenewalThatHadToWaitForApplyStillFindsItsLease() {
    var txn = store.begin();
    txn.put(Bytes.wrap(new byte[] {1}), Bytes.EMPTY, 0);
    txn.put(Bytes.wrap(new byte[] {2}), Bytes.EMPTY, 0);
    leases.keepAlive(1, outcome -> outcomes.put(1L, outcome));
    pass(4 * TTL);
    assertThat(replica.leaderCommands).isEmpty();

    txn.commit();
    store.commitBatch(new LogPosition(1, 2));
    replica.readers.getFirst().complete(new Outcome.Success<>(2L));
    pass(2);

    assertThat(outcomes).containsOnly(Map.entry(1L, RENEWED));
    assertThat(replica.leaderCommands)
        .as("the lease that nobody renewed expires promptly")
        .extracting(command -> command.getLeaseRevocation().getLeaseId())
        .containsExactly(2L);
  }

  @Test
  @Tag("DK-repair")
  void expiryThatFailedOnACorruptStoreWaitsForItsRepair() {
    replica.answering(
        new Outcome.Success<>(new ApplyResult.Rejected(StatusCode.UNAVAILABLE, "corrupt")));
    replica.isCorrupt = true;
    pass(4 * TTL);
    assertThat(replica.leaderCommands).as("one for each lease").hasSize(2);

    replica.isCorrupt = false;
    pass(1);
    assertThat(replica.leaderCommands).hasSizeGreaterThan(2);
  }

  private void pass(long seconds) {
    for (int tick = 0; tick < 10 * seconds; tick++) {
      clock.advance(SECOND / 10);
      worker.run();
    }
  }

  private static Entry entry(long index, Command.Builder command) {
    return new Entry(1, index, EntryType.COMMAND, Bytes.wrap(command.build().toByteArray()));
  }
}
