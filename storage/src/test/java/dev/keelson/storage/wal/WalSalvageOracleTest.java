package dev.keelson.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.FaultPlan.Verdict;
import dev.keelson.machine.testing.SimulatedCrash;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A random log with random damage is refused, or has its exact state and a suffix of its entries.
 */
@Tag("DK-torn")
@Tag("safety")
class WalSalvageOracleTest {
  private static final Path DIRECTORY = Path.of("/wal");
  private static final WalIdentity IDENTITY = new WalIdentity(0xc1, 0x1);
  private static final WalConfig CONFIG =
      WalConfig.DEFAULT.withSegmentBytes(6000).withAllocationBytes(1024).withTailBytes(300);
  private static final int CASES = 400;

  private enum Damage {
    FLIPPED_BIT,
    ZEROED_SECTOR,
    GARBLED_SECTOR,
    GARBLED_BYTES,
    GARBLED_HEADER,
    TRUNCATED,
    DELETED
  }

  private Random random = new Random(0);
  private SimulatedDisk disk = new SimulatedDisk(0);

  /** Where the last synced append begins. */
  private SyncedEnd.Position lastAppend = SyncedEnd.Position.UNKNOWN;

  static LongStream seeds() {
    return Seeds.of(WalSalvageOracleTest.class, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void damagedLogIsRefusedOrHasItsExactEnd(long seed) throws IOException {
    random = new Random(seed);
    var tolerated = new EnumMap<Damage, Integer>(Damage.class);
    int refusedEarly = 0;
    for (int i = 0; i < CASES; i++) {
      LogState model = history();
      boolean isEarly = true;
      Damage kind = Damage.values()[i % Damage.values().length];
      for (int count = random.nextInt(4) == 0 ? 3 : 1; count > 0; count--) {
        isEarly &= damage(count == 1 ? kind : pick(List.of(Damage.values())));
      }
      LogState found;
      try (var log = StoppedLog.open(disk, DIRECTORY, IDENTITY, CONFIG)) {
        found = stateOf(log);
        assertSuffix(found, model, "case " + i);
        if (log.damage().isEmpty()) {
          continue; // harmless, or not distinguishable from a release
        }
      } catch (WalException e) {
        refusedEarly += isEarly ? 1 : 0;
        continue;
      }
      tolerated.merge(kind, 1, Integer::sum);
      rewriteWithCrashes(found, "case " + i);
    }
    System.out.printf(
        "Seed %d: tolerated %s, refused %d before the last append%n",
        seed, tolerated, refusedEarly);
    assertThat(tolerated).hasSize(Damage.values().length);
    assertThat(refusedEarly).isLessThan(CASES / 50);
  }

  /** Writes a history with power losses, and returns the state that an intact log would have. */
  private LogState history() throws IOException {
    disk = new SimulatedDisk(random.nextLong());
    for (int life = random.nextInt(3); life >= 0; life--) {
      Wal wal = Wal.open(disk, DIRECTORY, IDENTITY, CONFIG);
      var workload = new LogWorkload(random.nextLong(), LogState.of(wal));
      workload.run(wal, random.nextInt(40));
      if (life == 0) {
        finish(wal);
      }
      disk.powerLoss(pick(List.of(Survival.values())));
    }
    try (var log = StoppedLog.open(disk, DIRECTORY, IDENTITY, CONFIG)) {
      assertThat(log.damage()).isEmpty();
      return stateOf(log);
    }
  }

  /** Ends with a synced append, and sometimes with unsynced appends after it. */
  private void finish(Wal wal) throws IOException {
    long bytes = append(wal);
    wal.sync();
    wal.writer().syncEndRecord();
    var end = SyncedEnd.read(disk, DIRECTORY, IDENTITY).orElseThrow();
    lastAppend = new SyncedEnd.Position(end.sequence(), end.offset() - bytes);
    for (int i = random.nextInt(8) - 3; i > 0 && wal.writer().end() < 5000; i--) {
      append(wal);
    }
  }

  private long append(Wal wal) throws IOException {
    HardState before = wal.hardState();
    var next =
        before.term() == 0 || random.nextInt(4) == 0
            ? new HardState(before.term() + 1, random.nextInt(3), before.commit())
            : before;
    int size = random.nextInt(600);
    wal.append(List.of(LogEntries.entry(next.term(), wal.lastIndex() + 1, size)), next);
    return RecordHeader.recordBytes(size) + RecordHeader.recordBytes(Long.BYTES);
  }

  /** Returns whether only data before the last synced append has changed. */
  private boolean damage(Damage kind) throws IOException {
    List<SegmentName> names = SegmentList.names(disk, DIRECTORY);
    if (names.isEmpty()) {
      return false;
    }
    SegmentName name = pick(names);
    Path path = DIRECTORY.resolve(name.fileName());
    byte[] bytes = disk.contents(path);
    // Damage to unsynced data can look like a torn write, which changes the expected state.
    var synced = SyncedEnd.read(disk, DIRECTORY, IDENTITY).orElseThrow();
    int used = name.sequence() == synced.sequence() ? (int) synced.offset() : bytes.length;
    used = Math.min(used, bytes.length);
    if (used == 0) {
      return false;
    }
    int at = random.nextInt(used);
    int sector = at - at % RecordReader.SECTOR_BYTES;
    int sectorEnd = Math.min(bytes.length, sector + RecordReader.SECTOR_BYTES);
    long end = Long.MAX_VALUE;
    switch (kind) {
      case FLIPPED_BIT -> {
        bytes[at] ^= (byte) (1 << random.nextInt(8));
        end = at + 1L;
      }
      case ZEROED_SECTOR -> {
        Arrays.fill(bytes, sector, sectorEnd, (byte) 0);
        end = sectorEnd;
      }
      case GARBLED_SECTOR -> end = garble(bytes, sector, sectorEnd);
      case GARBLED_BYTES -> end = garble(bytes, at, Math.min(used, at + 1 + random.nextInt(16)));
      case GARBLED_HEADER -> end = garble(bytes, 0, Math.min(used, SegmentHeader.BYTES));
      case TRUNCATED -> bytes = Arrays.copyOf(bytes, at);
      case DELETED -> disk.delete(path);
    }
    if (kind != Damage.DELETED) {
      disk.plant(path, bytes);
    }
    disk.syncDirectory(DIRECTORY);
    return name.sequence() < lastAppend.sequence() || end <= lastAppend.offsetIn(name.sequence());
  }

  private int garble(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      bytes[i] = (byte) random.nextInt();
    }
    return to;
  }

  private static void assertSuffix(LogState found, LogState model, String what) {
    assertThat(found.hardState()).as(what).isEqualTo(model.hardState());
    assertThat(found.lastIndex()).as(what).isEqualTo(model.lastIndex());
    // Replaced entries of released segments can move the base of either log forward.
    long base = Math.max(found.base().index(), model.base().index());
    assertThat(found.release(base)).as(what).isEqualTo(model.release(base));
  }

  /** Crashes at later and later operations, until the rewrite has taken effect. */
  private void rewriteWithCrashes(LogState old, String what) throws IOException {
    LogPosition flushed = flushedFor(old);
    LogState expected = rewritten(old, flushed);
    for (int operation = 0; operation < 100; operation += 1 + random.nextInt(6)) {
      var log = StoppedLog.open(disk, DIRECTORY, IDENTITY, CONFIG);
      assertThat(stateOf(log)).as(what).isEqualTo(log.damage().isPresent() ? old : expected);
      var verdict = pick(List.of(Verdict.CRASH_BEFORE, Verdict.CRASH_AFTER));
      disk.inject(FaultPlan.at(disk.operations() + operation, verdict));
      try {
        Wal wal = log.openForWriting(flushed);
        disk.inject(FaultPlan.NONE);
        assertThat(LogState.of(wal)).as(what).isEqualTo(expected);
        disk.powerLoss(Survival.NOTHING);
        assertThat(SegmentList.names(disk, DIRECTORY)).as(what).hasSize(1);
        assertThat(LogState.of(Wal.open(disk, DIRECTORY, IDENTITY, CONFIG))).isEqualTo(expected);
        return;
      } catch (SimulatedCrash e) {
        if (random.nextBoolean()) {
          disk.killProcess();
        } else {
          disk.powerLoss(pick(List.of(Survival.values())));
        }
      }
    }
    throw new AssertionError(what + ": the rewrite does not end");
  }

  /** Usually a position in the log, and otherwise that of a peer's store with another history. */
  private LogPosition flushedFor(LogState log) {
    long index = random.nextLong(log.base().index(), log.lastIndex() + 1);
    return switch (random.nextInt(6)) {
      case 0 ->
          new LogPosition(log.hardState().term() + 1, Math.max(index, log.hardState().commit()));
      case 1 -> new LogPosition(log.hardState().term(), log.lastIndex() + 5);
      default -> log.position(index);
    };
  }

  private static LogState rewritten(LogState old, LogPosition flushed) {
    HardState state = old.hardState();
    if (flushed.term() > state.term()) {
      return old.reset(flushed, new HardState(flushed.term(), 0, flushed.index()));
    }
    var next =
        new HardState(state.term(), state.votedFor(), Math.max(state.commit(), flushed.index()));
    return flushed.index() > old.lastIndex()
        ? old.reset(flushed, next)
        : old.release(flushed.index()).append(List.of(), next);
  }

  static LogState stateOf(StoppedLog log) {
    List<Entry> entries =
        log.lastIndex() < log.firstIndex()
            ? List.of()
            : log.read(log.firstIndex(), log.lastIndex() + 1, Long.MAX_VALUE);
    return new LogState(log.base(), entries, log.hardState());
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
