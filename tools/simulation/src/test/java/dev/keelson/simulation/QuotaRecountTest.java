package dev.keelson.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.storage.mvcc.SizeListener;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.testing.Seeds;
import java.util.EnumMap;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Quota counters equal a recount through crashes, snapshots and compactions. */
@Tag("I33")
@Tag("safety")
class QuotaRecountTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  /** Frequent crashes and compactions, and a log so short that restarts need snapshots. */
  private static Plan plan(long seed) {
    var drawn = Plan.draw(seed).settings();
    var sizes = new Settings.Sizes(4 << 10, 512, 100, 5, 2, 32, 20, 100 + (int) (seed % 2), 3);
    var load = new Settings.Load(8, 1, 0, 1, 60_000_000, 0.1, 0, 0, 0, 0, 0, 0, 2);
    var faults = new EnumMap<Fault.Kind, Double>(Fault.Kind.class);
    Fault.Kind.FIRST.forEach(kind -> faults.put(kind, 0.1));
    var settings =
        new Settings(
            3,
            sizes,
            new Settings.Speeds(500_000, 500_000, drawn.speeds().threadNanos(), 0, 0),
            faults,
            load,
            Settings.Tasks.ONLY_NEEDED,
            15_000_000_000L);
    return new Plan(seed, settings, Fault.plan(settings, new Chance(seed)));
  }

  @Test
  @Tag("full")
  void countersEqualARecount() {

    var counts = new TreeMap<String, Long>();
    for (long seed : Seeds.of(QuotaRecountTest.class, 2).toArray()) {
      var result = Simulation.run(plan(seed));
      assertThat(result.failure().map(Simulation.Failure::report)).as("seed %d", seed).isEmpty();
      result.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
    }
    System.out.println(counts);
    if (!Seeds.isPinned()) {
      assertThat(counts)
          .containsKeys(
              "writes rejected by a prefix quota",
              "quotas compared with a recount",
              "snapshots delivered",
              "compactions");
    }
  }

  enum Bug implements Planted {
    COUNTERS_ARE_NOT_STORED {
      @Override
      public EngineFactory engines(SimulatedMember by, EngineFactory sound) {
        return new AlteredEngines(
            sound, Family.META, key -> new String(key, ISO_8859_1).contains("quota/q/*/\1"));
      }
    },
    A_RESTART_DOES_NOT_RESUME_TRACKING {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        by.core().store().current().trackSizes(null);
        return sound;
      }
    },
    AN_INSTALLED_SNAPSHOT_IS_NOT_TRACKED {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        var opened = by.core().store().current();
        skip(by, (_, _) -> by.core().store().current() != opened);
        return sound;
      }
    },
    THE_END_OF_A_LEASE_IS_NOT_COUNTED {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        skip(by, (key, after) -> after == SizeListener.ABSENT && key.at(0) == 'l');
        return sound;
      }
    },
    A_KEY_THAT_SHRINKS_IS_NOT_COUNTED {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        skip(by, (_, after) -> after > 0 && after < 40);
        return sound;
      }
    };

    /**
     * Hides some changes from the counters. Repeated, because a rule change replaces the listener.
     */
    private static void skip(MemberLife by, BiPredicate<Bytes, Long> skipped) {
      var store = by.core().store();
      if (!store.quotas().rules().isEmpty()) {
        store
            .current()
            .trackSizes(
                (key, before, after) -> {
                  if (!skipped.test(key, after)) {
                    store.quotas().changed(key, before, after);
                  }
                });
      }
      var _ = by.plan(20_000_000, () -> skip(by, skipped));
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  @Tag("mutants")
  @Tag("full")
  void plantedBugIsFoundByTheRecount(Bug bug) {
    new Hunt(QuotaRecountTest::plan, 2).mustFind(bug, List.of(QuotaRecount.INVARIANT));
  }
}
