package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three members go through random writes, compactions, leader changes, crashes and short outages of
 * their backup location. Afterwards each location has every change, and needed only one backup.
 */
@Tag("safety")
class BackupContinuityTest {
  private static final int STEPS = 300;

  @TempDir private Path root;

  private final ManualClock clock = new ManualClock(1);
  private final List<BackupMember> members = new ArrayList<>();
  private final List<Consumer<BackupMember>> log = new ArrayList<>();
  private final int[] applied = new int[3];
  private final List<String> model = new ArrayList<>();
  private int leader;
  private long term = 1;

  static LongStream seeds() {
    return Seeds.of(BackupContinuityTest.class, 4);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void sharedDirectory(long seed) throws IOException {
    run(seed, List.of("shared", "shared", "shared"));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void directoryForEachMember(long seed) throws IOException {
    run(seed, List.of("a", "b", "c"));
  }

  private void run(long seed, List<String> directories) throws IOException {
    for (String name : directories) {
      members.add(new BackupMember(11 + members.size(), root.resolve(name), clock));
    }
    settle();
    var random = new Random(seed);
    for (int step = 0; step < STEPS; step++) {
      step(random, random.nextInt(members.size()));
      if (step % 25 == 0) {
        settle(); // outages stay shorter than compactions wait
      }
    }
    settle();

    for (var member : members) {
      assertThat(member.files("keelson-")).as("seed %d", seed).hasSize(1);
      assertThat(member.restorable()).as("seed %d", seed).containsExactly("1-" + revision());
      assertThat(restored(member)).as("seed %d", seed).isEqualTo(model);
      assertThat(member.removeCompacted()).as("seed %d", seed).isTrue();
      assertThat(member.backups().failingSinceEpochSeconds()).as("seed %d", seed).isZero();
      assertThat(member.openViews).as("seed %d", seed).hasValue(0);
    }
  }

  private void step(Random random, int chosen) {
    var member = members.get(chosen);
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> {
        String key = "key" + random.nextInt(3);
        String value = "value" + random.nextInt();
        model.add((revision() + 1) + " " + key + "=" + value);
        propose(each -> each.put(key, value));
      }
      case 3 -> {
        long revision = Math.max(1, revision() - random.nextInt(3));
        propose(each -> each.compact(revision));
      }
      case 4, 5 -> {
        catchUp(chosen);
        var _ = member.removeCompacted();
      }
      case 6 -> {
        term++;
        leader = chosen;
        members.forEach(each -> each.leadsInTerm = 0);
        members.forEach(each -> each.followsInTerm = 0);
        catchUp(leader);
      }
      case 7 -> member.restart();
      case 8 -> {
        member.beforeCall =
            method -> {
              if (random.nextInt(3) == 0) {
                throw new IOException("injected into " + method);
              }
            };
        member.runAfter(0);
        member.beforeCall = _ -> {};
      }
      default -> member.runAfter(random.nextInt(2));
    }
  }

  private long revision() {
    return 1L + model.size();
  }

  private void propose(Consumer<BackupMember> entry) {
    log.add(entry);
    catchUp(leader);
  }

  private void catchUp(int index) {
    var member = members.get(index);
    while (applied[index] < log.size()) {
      log.get(applied[index]++).accept(member);
    }
    member.leadsInTerm = index == leader ? term : 0;
    member.followsInTerm = index == leader ? 0 : term;
  }

  private void settle() {
    for (int second = 0; second < 5; second++) {
      clock.advance(BackupMember.SECOND);
      for (int i = 0; i < members.size(); i++) {
        catchUp(i);
        var _ = members.get(i).removeCompacted();
        members.get(i).runAfter(0);
      }
    }
  }

  private static List<String> restored(BackupMember member) throws IOException {
    var place = new BackupDirectory(new PosixDisk(), member.directory);
    var changes = new ArrayList<String>();
    try (var saved = SavedStore.open(place, new Wanted.Newest(), place)) {
      saved.changes(
          change ->
              changes.add(
                  "%d %s=%s"
                      .formatted(
                          change.main(),
                          change.keyValue().getKey().toStringUtf8(),
                          change.keyValue().getValue().toStringUtf8())));
    }
    return changes;
  }
}
