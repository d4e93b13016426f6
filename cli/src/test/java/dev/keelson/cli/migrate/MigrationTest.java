package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.cli.migrate.News.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The course of a migration, over clusters in memory. */
class MigrationTest {
  private final FakeCluster source = new FakeCluster();
  private final List<Event> news = new ArrayList<>();
  @TempDir private Path folder;

  private Migration begin(FakeCluster target) throws InterruptedException, MigrationException {
    return Migration.begin(
        source, target, one -> news.add(one.event()), Timing.REAL, Duration.ZERO);
  }

  private boolean cutOver(Migration migration, boolean halts)
      throws InterruptedException, MigrationException {
    var addresses = new FakeAddresses();
    Optional<CutOver.Command> stop = Optional.of(addresses::stopAll);
    var options =
        new CutOver.Options(
            halts, stop.filter(_ -> halts), Duration.ofMinutes(1), folder.resolve("record"));
    return new CutOver(source, addresses, options, one -> news.add(one.event()), Timing.REAL)
        .run(migration);
  }

  private void refuses(FakeCluster target, String why) {
    assertThatThrownBy(() -> begin(target).close())
        .isInstanceOf(MigrationException.class)
        .hasMessageContaining(why);
  }

  @Test
  void aTargetThatIsNoCopyIsRefused() {
    long _ = source.put("a", "1", 0);
    long _ = source.put("b", "2", 0);
    refuses(new FakeCluster(), "the new cluster is empty");

    var other = new FakeCluster();
    long _ = other.put("a", "other", 0);
    refuses(other, "they differ in the key \"a\"");

    FakeCluster ahead = source.restored();
    long _ = ahead.put("c", "3", 0);
    refuses(ahead, "at revision 4, ahead of the old cluster at 3");

    FakeCluster full = source.restored();
    full.alarms.add(FakeCluster.full());
    refuses(full, "has active alarms");

    FakeCluster old = source.restored();
    long _ = source.put("d", "4", 0);
    long _ = source.put("d", "5", 0);
    source.store.compact(5);
    refuses(old, "from a new snapshot");
  }

  @Test
  void itIsTakenUpWhereItStopped() throws InterruptedException, MigrationException {
    source.leases.put(7L, 10L);
    long _ = source.put("a", "1", 7);
    FakeCluster target = source.restored();
    long _ = source.put("b", "2", 0);
    source.stopsWhenIdle = true;
    try (var migration = begin(target)) {
      migration.follow();
    }

    assertThat(news).containsExactly(Event.COMPARED, Event.PAUSED);
    assertThat(target.alarms).as("no lease may end there").containsExactly(Halt.ALARM);

    long _ = source.put("c", "3", 7);
    target.over.add(7L);
    try (var migration = begin(target)) {
      assertThat(target.alarms).isEmpty();
      assertThat(target.over).as("has its time again").isEmpty();
      migration.follow();
    }

    assertThat(target.keys()).isEqualTo(source.keys());
  }

  @Test
  void theCutOverLeavesNothingBehind() throws InterruptedException, MigrationException {
    long _ = source.put("a", "1", 0);
    FakeCluster target = source.restored();
    source.leases.put(7L, 10L);
    source.leases.put(8L, 20L);
    long _ = source.put("b", "2", 7);

    try (var migration = begin(target)) {
      assertThat(cutOver(migration, true)).isTrue();
    }

    assertThat(news).endsWith(Event.CUT_OVER, Event.DONE);
    assertThat(target.keys()).isEqualTo(source.keys());
    assertThat(target.leases).isEqualTo(source.leases);
    assertThatThrownBy(() -> source.put("late", "x", 0)).hasMessageContaining("corrupt");
    assertThat(target.put("c", "3", 0)).isEqualTo(4);
  }

  @Test
  void changedUsersMustBeChangedThere() throws InterruptedException, MigrationException {
    long _ = source.put("a", "1", 0);
    FakeCluster target = source.restored();
    source.users.add("new");

    try (var migration = begin(target)) {
      assertThat(news).contains(Event.WARNING);
      assertThatThrownBy(() -> cutOver(migration, true)).hasMessageContaining("user new");
    }
    assertThat(source.alarms).as("its writes go on").isEmpty();
    assertThat(target.alarms)
        .as("no lease may expire in the new cluster")
        .containsExactly(Halt.ALARM);

    target.users.add("new");
    try (var migration = begin(target)) {
      assertThat(cutOver(migration, true)).isTrue();
    }
  }

  @Test
  void userAddedDuringTheCutOverFailsIt() throws InterruptedException, MigrationException {
    long _ = source.put("a", "1", 0);
    source.onAlarm = () -> source.users.add("late");

    try (var migration = begin(source.restored())) {
      assertThatThrownBy(() -> cutOver(migration, true)).hasMessageContaining("user late");
    }
    assertThat(source.alarms).isEmpty();
  }

  @Test
  void authenticationEnabledInEtcd34FailsTheCutOver()
      throws InterruptedException, MigrationException {
    source.version = "3.4.23";
    long _ = source.put("a", "1", 0);
    FakeCluster target = source.restored();
    source.authEnabled = true;

    try (var migration = begin(target)) {
      assertThatThrownBy(() -> cutOver(migration, true))
          .hasMessageContaining("authentication is on in the old cluster");
    }
  }

  private FakeCluster cutOver(boolean halts) throws InterruptedException, MigrationException {
    long _ = source.put("a", "1", 0);
    FakeCluster target = source.restored();
    try (var migration = begin(target)) {
      assertThat(cutOver(migration, halts)).isTrue();
    }
    return target;
  }

  @Test
  void interruptAfterTheCutOverLeavesTheTargetWritable()
      throws InterruptedException, MigrationException {
    FakeCluster target = cutOver(true);
    source.stopsWhenIdle = true;

    try (var migration = begin(target)) {
      migration.follow();
    }

    assertThat(target.alarms).isEmpty();
  }

  @Test
  void interruptLeavesATargetWritableThatClientsUse()
      throws InterruptedException, MigrationException {
    FakeCluster target = cutOver(false);
    source.stopsWhenIdle = true;

    try (var migration = begin(target)) {
      long _ = target.put("production", "1", 0);
      migration.follow();
    }

    assertThat(target.alarms).isEmpty();
  }

  /** In the end the keys are equal again, but the source's last revisions would never be copied. */
  @Test
  void leasesThatExpiredAtTheTargetAreNamed() {
    source.leases.putAll(Map.of(7L, 5L, 8L, 5L));
    long _ = source.put("short", "1", 7);
    long _ = source.put("other", "1", 8);
    FakeCluster target = source.restored();
    target.store.end(7);
    refuses(target, "Leases expire in the new cluster while migrate is not running");

    target.store.end(8);
    source.store.end(8);
    source.store.end(7);
    refuses(
        target, "its own revision 5 deleted the key \"other\". Leases expire in the new cluster");
  }
}
