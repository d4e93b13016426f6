package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.SimulatedCrash;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import dev.keelson.storage.mvcc.engine.WatchedEngine;
import java.util.Random;
import java.util.function.UnaryOperator;

/** Stops a store at each write and flush of its engine in turn, and continues after that. */
record StoreCrashes(UnaryOperator<KvEngine> engines) {
  static final int BATCHES = 12;

  /** Runs all stops of one seed, with all comparisons after each; returns their number. */
  long run(long seed) {
    long stops = 0;
    while (stopsAt(stops, seed)) {
      stops++;
    }
    return stops;
  }

  private boolean stopsAt(long stopAt, long seed) {
    var disk = new SimulatedDisk(seed);
    var random = new Random(seed * 1_000 + stopAt);
    var engine = engines.apply(TestEngines.memory(disk));
    var run =
        new StoreRun(new WatchedEngine(engine, new Random(seed), stopAt), StoreRun.configOf(seed));
    if (finishes(run, seed)) {
      return false;
    }
    long flushed = flushedIndex(disk);
    disk.powerLoss(random.nextBoolean() ? Survival.NOTHING : Survival.TORN);

    crashWhileOpening(disk, run.config, random);
    run.reopen(engines.apply(MemoryEngine.open(disk, TestEngines.SIMULATED)));

    assertThat(flushed).isEqualTo(flushedIndex(disk));
    run.checkReads(random, new RandomCommands(seed));
    run.checkCompacted();
    return true;
  }

  /** Opening writes only if it has spilled changes to roll back. */
  private static void crashWhileOpening(SimulatedDisk disk, MvccConfig config, Random random) {
    var engine = MemoryEngine.open(disk, TestEngines.SIMULATED);
    try {
      MvccStore.open(new WatchedEngine(engine, random, random.nextInt(12)), config).close();
    } catch (SimulatedCrash e) {
      disk.powerLoss(Survival.TORN);
    }
  }

  private static long flushedIndex(SimulatedDisk disk) {
    var engine = new MemoryEngines(disk).openReadOnly(TestEngines.SIMULATED);
    try (var store = MvccStore.open(engine, MvccConfig.defaults().withCacheBytes(1 << 20))) {
      try (var view = store.openView()) {
        view.content()
            .forEachChange(
                (at, _, _) -> assertThat(at.main()).isLessThanOrEqualTo(view.revision()));
      }
      return store.applied().index();
    }
  }

  /** Runs the commands of one seed; false if the machine was stopped during the run. */
  private static boolean finishes(StoreRun run, long seed) {
    var random = new Random(seed);
    var commands = new RandomCommands(seed);
    try {
      for (int batch = 0; batch < BATCHES; batch++) {
        for (int i = random.nextInt(6); i >= 0; i--) {
          run.submit(commands.command(run.model.revision));
        }
        run.commit();
        for (int i = random.nextInt(4); i > 0; i--) {
          run.store.compactor().step(1 + random.nextInt(3));
        }
        if (random.nextInt(4) == 0) {
          run.store.flush();
        }
      }
      return true;
    } catch (SimulatedCrash e) {
      return false;
    }
  }
}
