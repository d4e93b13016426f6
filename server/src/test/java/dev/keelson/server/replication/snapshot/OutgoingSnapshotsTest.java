package dev.keelson.server.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.replication.replica.CoreVoice;
import dev.keelson.server.replication.replica.DurabilityGate;
import dev.keelson.server.replication.replica.PendingProposals;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.replica.ReplicaLimits;
import dev.keelson.server.replication.transport.RecordingTransport;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What becomes of a checkpoint that cannot be taken. The test's own thread does the rounds. */
class OutgoingSnapshotsTest {
  private static final long PEER = 2;
  private static final long TERM = 7;
  private static final Configuration ALONE = Configuration.ofVoters(Set.of(1L));

  private final SimulatedDisk disk = new SimulatedDisk(1);
  private final MemoryEngines engines = new MemoryEngines(disk);
  private final StateDirectory state = openState();
  private final MvccStore store = MvccStore.open(engines.open(state.live()), MvccConfig.defaults());
  private final LiveStore live =
      new LiveStore(
          store,
          MemberRegister.create(
              store,
              new MemberTable(
                  7, List.of(new Member(1, "m1", List.of("http://m1"), List.of(), false)))),
          _ -> new ManualWorker(),
          cause -> {
            throw new AssertionError(cause);
          });
  private final List<Throwable> failures = new ArrayList<>();
  private final RecordingTransport transport = new RecordingTransport();
  private final ManualWorker worker = new ManualWorker();
  private final ManualWorker replica = new ManualWorker();
  private final ReplicaInbox inbox = inbox();
  private Runnable duringCheckpoint = () -> {};

  @AfterEach
  void close() {
    live.close();
  }

  private StateDirectory openState() {
    try {
      return StateDirectory.open(disk, Path.of("/state"));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private ReplicaInbox inbox() {
    var limits = ReplicaLimits.of(100, 1_000);
    return new ReplicaInbox(
        replica,
        new RaftStatus(1, Role.LEADER, TERM, 1, 1, 1, 1, 1, ALONE, false),
        limits,
        new PendingProposals(limits.maxPendingProposals(), () -> 0),
        new DurabilityGate(transport),
        new MemberHealth(),
        new SystemClock(),
        1);
  }

  private void anotherMemberLeads() {
    CoreVoice.says(inbox, new RaftStatus(1, Role.FOLLOWER, TERM + 1, 3, 1, 1, 1, 1, ALONE, false));
  }

  private int checkpointsOnDisk() {
    try {
      return (int)
          disk.list(Path.of("/state")).stream().filter(n -> n.startsWith("checkpoint")).count();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private OutgoingSnapshots shipper(EngineFactory checkpoints) {
    return new OutgoingSnapshots(
        live,
        disk,
        state,
        checkpoints,
        _ -> {
          duringCheckpoint.run();
          return ALONE;
        },
        transport,
        inbox,
        (thread, cause) -> failures.add(cause),
        worker);
  }

  private void put(long index) {
    var txn = store.begin();
    var key = Bytes.wrap("k".getBytes(StandardCharsets.UTF_8));
    assertThat(txn.put(key, key, 0)).isNotNull();
    txn.commit();
    assertThat(store.commitBatch(new LogPosition(1, index))).isNotEmpty();
  }

  @Test
  void aSnapshotIsTakenAndShipped() {
    put(1);
    shipper(engines).ship(PEER, 1, TERM);
    worker.run();

    assertThat(transport.shippedTo).containsExactly(PEER);
    assertThat(failures).isEmpty();
  }

  /** Its receiver would take us for a second leader of the term that has begun, and stop. */
  @Test
  void whoLeavesOfficeDuringTheCheckpointShipsNothing() {
    put(1);
    duringCheckpoint = this::anotherMemberLeads;
    shipper(engines).ship(PEER, 1, TERM);
    worker.run();

    assertThat(transport.shippedTo).isEmpty();
    assertThat(checkpointsOnDisk()).isZero();
  }

  @Test
  void anOrderOfAnEarlierTermCostsNoCheckpoint() {
    put(1);
    duringCheckpoint =
        () -> {
          throw new AssertionError("a checkpoint is taken");
        };
    shipper(engines).ship(PEER, 1, TERM - 1);
    worker.run();

    assertThat(transport.shippedTo).isEmpty();
    assertThat(failures).isEmpty();
  }

  /** A transfer takes long enough for its leader to lose office and win it again. */
  @Test
  void whileASnapshotTravelsNoCheckpointIsTakenForTheSamePeer() {
    put(1);
    var shipper = shipper(engines);
    shipper.ship(PEER, 1, TERM);
    worker.run();
    CoreVoice.says(inbox, new RaftStatus(1, Role.LEADER, TERM + 2, 1, 1, 1, 1, 1, ALONE, false));

    shipper.ship(PEER, 1, TERM + 2);
    worker.run();
    assertThat(checkpointsOnDisk()).isEqualTo(1);
    assertThat(transport.shippedTo).containsExactly(PEER);

    int wakes = replica.calls();
    transport.transfers.getFirst().failed("the peer is gone");
    assertThat(replica.calls()).as("the core hears how its order ended").isGreaterThan(wakes);
    shipper.ship(PEER, 1, TERM + 2);
    worker.run();
    assertThat(transport.shippedTo).containsExactly(PEER, PEER);
  }

  /** Found by the simulator: the leader tried again for ever, and stayed in office. */
  @Test
  void aStoreThatFailedWithItsCheckpointStopsTheMember() {
    put(1);
    disk.inject(FaultPlan.nth(FaultPlan.Operation.WRITE, 0, FaultPlan.Verdict.FULL));
    shipper(engines).ship(PEER, 1, TERM);
    worker.run();

    assertThat(failures).singleElement().isInstanceOf(EngineException.class);
    assertThatThrownBy(() -> put(2)).isInstanceOf(EngineException.class);
  }

  @Test
  void aCheckpointThatFailsBesideASoundStoreIsTriedAgainLater() {
    put(1);
    shipper(new Unreadable(engines)).ship(PEER, 1, TERM);
    worker.run();

    assertThat(failures).isEmpty();
    assertThat(transport.shippedTo).isEmpty();
    assertThat(replica.calls()).as("the core hears that nothing was shipped").isPositive();
    put(2);
  }

  /** Makes checkpoints that cannot be read. */
  private record Unreadable(MemoryEngines engines) implements EngineFactory {
    @Override
    public KvEngine open(Path directory) {
      return engines.open(directory);
    }

    @Override
    public KvEngine openReadOnly(Path directory) {
      throw new EngineException("no file of " + directory + " can be read");
    }

    @Override
    public boolean isData(String fileName) {
      return engines.isData(fileName);
    }
  }
}
