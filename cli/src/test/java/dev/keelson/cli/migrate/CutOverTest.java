package dev.keelson.cli.migrate;

import static dev.keelson.cli.ctl.PortProbe.OPEN;
import static dev.keelson.cli.ctl.PortProbe.REFUSED;
import static dev.keelson.cli.ctl.PortProbe.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.cli.ctl.PortProbe;
import dev.keelson.cli.migrate.CutOverRecord.Stage;
import dev.keelson.cli.migrate.News.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients are told to switch only when the old cluster can no longer serve. */
@Tag("safety")
@Timeout(60)
class CutOverTest {
  private final FakeCluster source = new FakeCluster();
  private final FakeAddresses addresses = new FakeAddresses();
  private final List<Event> news = new ArrayList<>();
  private final Thread test = Thread.currentThread();
  private final AtomicLong now = new AtomicLong();

  /** Only the pauses of the test's thread advance the time. */
  private final Timing timing =
      new Timing() {
        @Override
        public long nanos() {
          return now.get();
        }

        @Override
        public void pause(Duration time) throws InterruptedException {
          if (!Thread.currentThread().equals(test)) {
            new CountDownLatch(1).await();
          }
          now.addAndGet(time.toNanos());
        }
      };

  @TempDir private Path folder;
  private FakeCluster target;

  @BeforeEach
  void restore() {
    source.leases.put(7L, 600L);
    long _ = source.put("lock", "a", 7);
    target = source.restored();
    long _ = source.put("later", "1", 0);
  }

  private CutOver.Options options(CutOver.Command stop) {
    return new CutOver.Options(
        true, Optional.of(stop), Duration.ofMinutes(1), folder.resolve("record"));
  }

  private void cutOver(CutOver.Command stop) throws InterruptedException, MigrationException {
    Consumer<News> report = one -> news.add(one.event());
    try (var migration = Migration.begin(source, target, report, timing, Duration.ZERO)) {
      assertThat(new CutOver(source, addresses, options(stop), report, timing).run(migration))
          .isTrue();
    }
  }

  private boolean resume() throws InterruptedException, MigrationException {
    return new Resumption(source, addresses, target, one -> news.add(one.event()), timing)
        .completes(folder.resolve("record"), Optional.of(options(addresses::stopAll)));
  }

  private CutOver.Command leaving(int member, PortProbe client, PortProbe peer) {
    return () -> {
      var stopped = addresses.stopAll();
      addresses.set(member, client, peer);
      return stopped;
    };
  }

  @Test
  void leasesAreRenewedAndCompactionsCopiedBeforeTheSwitch() throws Exception {
    source.onAlarm = () -> source.store.compact(3);

    cutOver(
        () -> {
          assertThat(news).endsWith(Event.BLOCKED);
          assertThat(target.renewed).isEmpty();
          return addresses.stopAll();
        });

    assertThat(news).endsWith(Event.BLOCKED, Event.CUT_OVER, Event.DONE);
    assertThat(target.renewed).containsExactly(7L);
    assertThat(Calls.hasRevision(target, 2)).isFalse();
    assertThat(now.get()).isLessThan(StopWait.CLOSING_TIME.toNanos());
  }

  @ParameterizedTest
  @CsvSource({"OPEN,OPEN", "REFUSED,OPEN", "OPEN,REFUSED", "UNKNOWN,OPEN"})
  void oneOpenPortKeepsTheOldClusterTheOwner(PortProbe client, PortProbe peer) {
    assertThatThrownBy(() -> cutOver(leaving(2, client, peer)))
        .hasMessageContaining("did not stop within");

    assertThat(news).doesNotContain(Event.CUT_OVER);
    assertThat(source.alarms).isEmpty();
    assertThat(target.alarms).containsExactly(Halt.ALARM);
    assertThat(folder.resolve("record")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"UNKNOWN,UNKNOWN", "REFUSED,UNKNOWN"})
  void memberThatMayStillServeItsStreamsDelaysTheSwitch(PortProbe client, PortProbe peer)
      throws Exception {
    cutOver(leaving(2, client, peer));

    assertThat(now.get()).isGreaterThanOrEqualTo(StopWait.CLOSING_TIME.toNanos());
  }

  @Test
  void unreachableMajorityIsNotStoppedAndALaterRunFinishes() throws Exception {
    CutOver.Command partition =
        () -> {
          source.isDown = true;
          addresses.set(1, UNKNOWN, UNKNOWN);
          addresses.set(2, UNKNOWN, UNKNOWN);
          addresses.set(3, REFUSED, REFUSED);
          return CompletableFuture.completedFuture(0);
        };
    assertThatThrownBy(() -> cutOver(partition)).hasMessageContaining("did not stop within");
    assertThat(news).doesNotContain(Event.CUT_OVER);

    var _ = addresses.stopAll();

    assertThat(resume()).isTrue();
    assertThat(news).endsWith(Event.CUT_OVER, Event.DONE);
  }

  @Test
  void recordIsOutdatedOnceTheOldClusterAcceptsWritesAgain() throws Exception {
    CutOver.Command failing =
        () -> {
          source.isDown = true;
          return CompletableFuture.completedFuture(3);
        };
    assertThatThrownBy(() -> cutOver(failing)).hasMessageContaining("exit code 3");

    source.isDown = false;
    source.alarms.clear();

    assertThat(resume()).isFalse();
    assertThat(folder.resolve("record")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"3,true", "4,false"})
  void stopCommandThatLeftAMinorityRunsAgainUnlessThatHasLaterWrites(long revision, boolean runs)
      throws Exception {
    CutOver.Command partial =
        () -> {
          source.isDown = true;
          return leaving(3, OPEN, OPEN).start().thenApply(_ -> 3);
        };
    assertThatThrownBy(() -> cutOver(partial)).hasMessageContaining("exit code 3");
    addresses.revision = OptionalLong.of(revision);
    if (runs) {
      assertThat(resume()).isTrue();
      assertThat(news).endsWith(Event.CUT_OVER, Event.DONE);
    } else {
      assertThatThrownBy(this::resume)
          .hasMessageContaining("has revision 4, but only 3 was copied");
    }
    assertThat(addresses.probe("client3")).isEqualTo(runs ? REFUSED : OPEN);
  }

  @ParameterizedTest
  @CsvSource({"OPEN,UNKNOWN", "REFUSED,OPEN"})
  void forcedCutOverProbesMembersThatAreNoEndpoints(PortProbe client, PortProbe peer)
      throws Exception {
    var progress = new ProgressRecord(folder.resolve("migrate.db"));
    try (var migration = Migration.begin(source, target, _ -> {}, timing, Duration.ZERO)) {
      migration.recordIn(progress);
    }
    var _ = leaving(3, client, peer).start();
    var resumption =
        new Resumption(source, addresses, target, one -> news.add(one.event()), timing);
    assertThatThrownBy(() -> resumption.force(folder.resolve("record"), progress, List.of()))
        .hasMessageContaining("the address of an old member");

    var _ = addresses.stopAll();
    resumption.force(folder.resolve("record"), progress, List.of());
    assertThat(news).endsWith(Event.CUT_OVER);
  }

  @Test
  void passwordThatChangesDuringTheCutOverCancelsIt() {
    source.onAlarm = () -> source.authRevision++;
    assertThatThrownBy(() -> cutOver(addresses::stopAll))
        .hasMessageContaining("changed during the cut-over");
    assertThat(source.alarms).isEmpty();
  }

  @Test
  void passwordIsNotCopiedToAnEtcdThatWouldClearIt() {
    source.users.add("alice");
    target.users.add("alice");
    target.version = "3.4.23";
    source.passwordHash = "changed";
    assertThatThrownBy(() -> cutOver(addresses::stopAll))
        .hasMessageContainingAll("alice", "cannot be copied to etcd 3.4");
  }

  private void record(Stage stage) throws Exception {
    var members = OldMembers.find(source, addresses, target);
    source.alarms.add(Halt.ALARM);
    new CutOverRecord(stage, target.id, stage == Stage.BEGUN ? 0 : 3, members)
        .write(folder.resolve("record"));
  }

  @Test
  void oldClusterThatStoppedUnobservedMayHaveAcceptedWrites() throws Exception {
    target = source.restored();
    record(Stage.COPIED);
    source.isDown = true;

    assertThatThrownBy(this::resume).hasMessageContaining("the old cluster does not respond");
    assertThat(addresses.probe("client1")).as("the stop command has not run").isEqualTo(OPEN);

    var _ = addresses.stopAll();
    assertThatThrownBy(this::resume).hasMessageContaining("cannot check that it accepted no write");
    assertThat(news).doesNotContain(Event.CUT_OVER);
  }

  @Test
  void cutOverThatWasKilledBeforeTheLastCopyIsCancelled() throws Exception {
    record(Stage.BEGUN);

    assertThat(resume()).isFalse();
    assertThat(source.alarms).isEmpty();
  }

  @Test
  void leaseThatExpiredInTheNewClusterCancelsTheCutOver() throws Exception {
    target = source.restored();
    record(Stage.COPIED);
    target.store.end(7);

    assertThat(resume()).isFalse();
    assertThat(source.alarms).isEmpty();
    assertThat(addresses.probe("client1")).isEqualTo(OPEN);
  }

  @Test
  void cancelledCutOverKillsTheStopCommandBeforeWritesResume() {
    var hanging = new CompletableFuture<Integer>();
    var wasHalted = hanging.handle((_, _) -> source.alarms.contains(Halt.ALARM));

    assertThatThrownBy(() -> cutOver(() -> hanging)).hasMessageContaining("did not stop within");

    assertThat(wasHalted).isCompletedWithValue(true);
    assertThat(source.alarms).isEmpty();
  }

  @Test
  void followerDoesNotHaltAClusterThatClientsUse() throws Exception {
    try (var migration = Migration.begin(source, target, _ -> {}, timing, Duration.ZERO)) {
      migration.copyAndSettle(Duration.ZERO);
      source.isDown = true;
      long _ = target.put("production", "1", 0);
      timing.pause(Duration.ofSeconds(2));

      assertThatThrownBy(migration::follow).hasMessageContaining("a client wrote to it");
    }
    assertThat(target.alarms).isEmpty();
  }

  @Test
  void disarmedAlarmAbandonsTheCutOver() {
    CutOver.Command disarm =
        () -> {
          source.alarms.clear();
          return new CompletableFuture<>();
        };

    assertThatThrownBy(() -> cutOver(disarm)).hasMessageContaining("was abandoned");
    assertThat(folder.resolve("record")).doesNotExist();
  }

  @Test
  void newClusterAtAnOldAddressCountsAsStopped() throws Exception {
    cutOver(
        () -> {
          addresses.foreign.add("client2");
          return leaving(2, OPEN, REFUSED).start();
        });

    assertThat(news).endsWith(Event.CUT_OVER, Event.DONE);
  }

  /** As with members that advertise {@code localhost}: the ports are closed although they run. */
  @Test
  void addressesThatNeverRespondedProveNothing() {
    addresses.set(2, REFUSED, REFUSED);
    addresses.foreign.add("client3");

    assertThatThrownBy(() -> cutOver(addresses::stopAll))
        .hasMessageContaining("only 1 of the old cluster's 3 voters");
    assertThat(source.alarms).isEmpty();
  }

  @Test
  void differenceInAKeyThatDoesNotChangeFailsTheComparison() throws Exception {
    var other = new FakeCluster();
    long _ = other.put("lock", "b", 0);
    var comparison = new RollingComparison(source, other, timing, Duration.ofHours(1));

    assertThatThrownBy(() -> comparison.advance(2))
        .hasMessageContaining("differ in the key \"lock\"");
  }

  @Test
  void comparisonsPauseBetweenPagesAndPasses() throws Exception {
    for (int i = 0; i < 10; i++) {
      long _ = source.put("key" + i, "", 0);
    }
    var comparison = new RollingComparison(source, source.restored(), timing, Duration.ofHours(1));

    assertThat(comparison.advance(source.store.revision())).isEmpty();
    assertThat(comparison.isDue()).isFalse();
    timing.pause(Duration.ofSeconds(1));
    assertThat(comparison.isDue()).isTrue();
    assertThat(comparison.advance(source.store.revision())).hasValue(12);
    timing.pause(Duration.ofMinutes(59));
    assertThat(comparison.isDue()).isFalse();
    assertThat(comparison.secondsSincePass()).hasValue(59 * 60);
    timing.pause(Duration.ofMinutes(2));
    assertThat(comparison.isDue()).isTrue();
  }
}
