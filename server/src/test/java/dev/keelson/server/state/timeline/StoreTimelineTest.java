package dev.keelson.server.state.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.timeline.LogPoint;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.state.timeline.StoreTimeline.Relation;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import dev.keelson.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random logs fork from each other, and an earlier release applies parts of them. A store must
 * never misjudge a point of any of these logs.
 */
@Tag("safety")
class StoreTimelineTest {
  private record Entry(LogPosition position, long requestId) {}

  /** A point, and the log up to it. */
  private record Seen(LogPoint point, List<Entry> log) {}

  static LongStream seeds() {
    return Seeds.of(StoreTimelineTest.class, 20);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aPointIsIncludedExactlyIfItsLogIsAPrefix(long seed) {
    var random = new Random(new SplittableRandom(seed).nextLong());
    var logs = new ArrayList<List<Entry>>(List.of(List.of()));
    var seen = new ArrayList<Seen>();
    for (int fork = 0; fork < 12; fork++) {
      var parent = logs.get(random.nextInt(logs.size()));
      var log = extended(parent.subList(0, random.nextInt(parent.size() + 1)), random);
      logs.add(log);
      apply(log, random, seen);
    }
    assertThat(seen).isNotEmpty();
  }

  /** A restart begins a term, whose first entry has no command. */
  private static List<Entry> extended(List<Entry> prefix, Random random) {
    var log = new ArrayList<>(prefix);
    long term = prefix.isEmpty() ? 0 : prefix.getLast().position.term();
    for (int i = 0; i < 25; i++) {
      boolean elects = i == 0 || random.nextInt(4) == 0;
      term += elects ? random.nextInt(1, 3) : 0;
      long requestId = elects || random.nextInt(5) == 0 ? 0 : random.nextLong();
      log.add(new Entry(new LogPosition(term, log.size() + 1L), requestId));
    }
    return log;
  }

  private static void apply(List<Entry> log, Random random, List<Seen> seen) {
    try (var store =
        MvccStore.open(
            MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")), MvccConfig.defaults())) {
      boolean downgrades = random.nextBoolean();
      boolean isOldRelease = false;
      var writer = new TimelineWriter(store);
      for (Entry entry : log) {
        if (random.nextInt(6) == 0) {
          isOldRelease = downgrades && random.nextBoolean();
          writer = new TimelineWriter(store);
        }
        if (!isOldRelease) {
          writer.applied(entry.position, entry.requestId);
        }
        var _ = store.commitBatch(entry.position);
        var applied = log.subList(0, (int) entry.position.index());
        try (var view = store.openView()) {
          var timeline = StoreTimeline.of(view.content());
          timeline
              .point()
              .ifPresent(
                  point -> {
                    var upToPoint = applied.subList(0, (int) point.getIndex());
                    assertThat(applied.subList(upToPoint.size(), applied.size()))
                        .allMatch(later -> later.requestId == 0);
                    seen.add(new Seen(point, upToPoint));
                  });
          seen.forEach(each -> check(timeline, applied, each, downgrades));
        }
      }
    }
  }

  private static void check(
      StoreTimeline timeline, List<Entry> applied, Seen seen, boolean downgrades) {
    int size = seen.log.size();
    boolean isPrefix = size <= applied.size() && applied.subList(0, size).equals(seen.log);
    boolean follows = size > applied.size() && seen.log.subList(0, applied.size()).equals(applied);
    var relation = timeline.relationOf(seen.point);
    if (follows
        ? relation != Relation.AHEAD
        : relation == Relation.UNKNOWN
            ? !downgrades
            : isPrefix != (relation == Relation.INCLUDED)) {
      throw new AssertionError("%s is %s in %s".formatted(seen.point, relation, timeline));
    }
  }
}
