package dev.keelson.server.maintenance.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.FixedRandom;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import dev.keelson.storage.wal.Wal;
import dev.keelson.storage.wal.WalConfig;
import dev.keelson.storage.wal.WalIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When the scrub reads, and how fast; the test's own thread does the rounds. */
@Tag("DK-scrub")
class ScrubTest {
  private static final long SECOND = 1_000_000_000;
  private static final long INTERVAL = 100 * SECOND;
  private static final long RATE = 1_000_000;

  private final SimulatedDisk disk = new SimulatedDisk(1);
  private final Wal wal = openLog();
  private final List<MemoryEngine> engines = new ArrayList<>();
  private final LiveStore live = openStore(1);
  private final ManualWorker worker = new ManualWorker();
  private final List<Throwable> walFindings = new ArrayList<>();
  private final ManualClock clock = new ManualClock(1);

  @AfterEach
  void close() throws IOException {
    worker.close();
    live.close();
    wal.close();
  }

  @Test
  void theFirstPassBeginsWithinATenthOfTheInterval() {
    var scrub = start(INTERVAL, 1 << 19); // the middle of all draws

    assertThat(worker.run()).isEqualTo(INTERVAL / 20);
    assertThat(scrub.bytes()).isZero();
  }

  @Test
  void afterEachPieceItRestsAsLongAsTheRateDemands() {
    var scrub = start(INTERVAL, 0);
    long rested = 0;
    long seen = 0;

    while (scrub.passes() == 0) {
      long rest = worker.run();
      if (scrub.passes() == 0) {
        assertThat(rest).isEqualTo((scrub.bytes() - seen) * (SECOND / RATE));
        assertThat(rest).as("a piece is small").isLessThan(SECOND);
        rested += rest;
      } else {
        assertThat(rest).as("until the interval is over").isEqualTo(INTERVAL - rested);
      }
      seen = scrub.bytes();
      clock.advance(rest);
    }

    assertThat(scrub.bytes()).isGreaterThan(2_000_000);
  }

  /** What is compacted meanwhile would keep its space, for hours where there is much to read. */
  @Test
  void noSnapshotIsHeldWhileTheFilesAreRead() {
    var scrub = start(INTERVAL, 0);
    int published = engines.getFirst().openSnapshots();

    while (scrub.bytes() < 1_900_000) {
      worker.run();
      assertThat(engines.getFirst().openSnapshots()).isEqualTo(published);
    }
    while (scrub.passes() == 0) {
      worker.run();
    }
    assertThat(engines.getFirst().openSnapshots()).isEqualTo(published);
  }

  @Test
  void continuesAfterAReadError() {
    var scrub = start(INTERVAL, 0);
    disk.failReads(path -> path.startsWith("/wal"));
    while (walFindings.size() < 2) {
      clock.advance(worker.run());
    }
    assertThat(scrub.passes()).isZero();

    disk.failReads(_ -> false);
    while (scrub.passes() == 0) {
      clock.advance(worker.run());
    }
    assertThat(walFindings).hasSize(2);
  }

  @Test
  void withoutAnIntervalItNeverStarts() {
    var scrub = start(0, 0);

    assertThat(worker.isStarted()).isFalse();
    assertThat(scrub.passes()).isZero();
  }

  @Test
  void aPassOverAStoreThatASnapshotReplacedBeginsAnew() {
    var scrub = start(INTERVAL, 0);
    assertThat(worker.run()).isPositive();
    var installed = store(2);
    live.replace(installed, () -> {});

    while (scrub.passes() == 0) {
      clock.advance(worker.run());
    }

    assertThat(live.current()).isSameAs(installed);
  }

  @Test
  void closingInTheMiddleOfAPassLetsGoOfTheStore() throws IOException {
    var scrub = start(INTERVAL, 0);
    assertThat(worker.run()).isPositive();

    scrub.close();

    live.close();
    // The engine's lock is free again only once nobody holds the store.
    MemoryEngine.open(disk, Path.of("/state-1")).close();
  }

  private Scrub start(long intervalNanos, int draw) {
    var scrub =
        new Scrub(
            live,
            wal::audit,
            new Scrub.Pace(intervalNanos, RATE),
            clock,
            new FixedRandom(draw),
            new Scrub.Findings(
                walFindings::add,
                cause -> {
                  throw new AssertionError(cause);
                }),
            worker);
    scrub.start();
    return scrub;
  }

  private Wal openLog() {
    try {
      var log = Wal.open(disk, Path.of("/wal"), new WalIdentity(7, 1), WalConfig.DEFAULT);
      for (int index = 1; index <= 20; index++) {
        var entry = new Entry(1, index, EntryType.COMMAND, Bytes.wrap(new byte[100_000]));
        log.append(List.of(entry), new HardState(1, 1, index - 1));
      }
      log.sync();
      return log;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private LiveStore openStore(int number) {
    var store = store(number);
    return new LiveStore(
        store,
        MemberRegister.load(store).orElseThrow(),
        _ -> new ManualWorker(),
        cause -> {
          throw new AssertionError(cause);
        });
  }

  private MvccStore store(int number) {
    try {
      var path = Path.of("/state-" + number);
      disk.createDirectories(path);
      var engine = MemoryEngine.open(disk, path);
      engines.add(engine);
      var store = MvccStore.open(engine, MvccConfig.defaults());
      var member = new Member(1, "m1", List.of("http://m1"), List.of(), false);
      MemberRegister.create(store, new MemberTable(7, List.of(member)));
      store.commitBatch(new LogPosition(1, number));
      return store;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
