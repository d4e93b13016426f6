package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.testing.Seeds;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Runs three members for hours under a Kubernetes-shaped load with backups, compactions and faults:
 * {@code ./dev endurance MINUTES}. Nothing may be lost, and resource usage must level off.
 */
class EnduranceRun {
  private static final Duration DURATION = Duration.ofMinutes(Long.getLong("minutes", 120));
  private static final int WRITES_PER_SECOND = Integer.getInteger("rate", 160);
  private static final int CLIENTS = 16;

  /** In a shorter run, the caches and the WAL may still be filling after the first third. */
  private static final boolean CHECKS_GROWTH =
      DURATION.toMinutes() >= 90 || Boolean.getBoolean("growth");

  /** A shorter run may end before each fault was injected alone and in a pair. */
  private static final boolean NEEDS_ALL_FAULTS =
      DURATION.toMinutes() >= 60 && EnduranceFaults.CHOSEN.isEmpty();

  /** Only the load can fill a narrow link. */
  private static final Duration LAST_FAULT = DURATION.minusSeconds(30);

  private static final Duration FAULT_INTERVAL = scaled(180, 20);
  private static final Duration LONGEST_OUTAGE = scaled(40, 5);
  private static final Duration COMPACTION_INTERVAL = scaled(300, 10);
  private static final Duration EVENT_TTL = scaled(60, 10);

  // Neither divides the compaction interval, so both see all phases of the store's size.
  private static final Duration BACKUP_INTERVAL = scaled(240, 60);
  private static final Duration SAMPLE_INTERVAL = scaled(13, 3);

  /** About twice the largest store, so that the journal, at 2% of the quota, fills early. */
  private static final long QUOTA_BYTES =
      Math.max(64 << 20, 10_000L * WRITES_PER_SECOND * (COMPACTION_INTERVAL.toSeconds() + 60));

  private final long seed = Seeds.one(EnduranceRun.class);
  private final Random random = new Random(seed);
  private final Path directory =
      Path.of(System.getProperty("report", "target/endurance-" + System.currentTimeMillis()))
          .toAbsolutePath();
  private final EnduranceClient.Totals totals = new EnduranceClient.Totals();
  private final List<EnduranceClient> clients = new ArrayList<>();
  private long started = System.nanoTime();

  /** An interval of a two-hour run, which shrinks with a shorter run. */
  private static Duration scaled(long seconds, long minimum) {
    return Duration.ofSeconds(Math.clamp(seconds * DURATION.toMinutes() / 120, minimum, seconds));
  }

  @Test
  void nothingIsLostAndResourcesLevelOff() throws Exception {
    Files.createDirectories(directory);
    report(
        "./dev endurance %d -Drate=%d -Dkeelson.seed=%d"
                .formatted(DURATION.toMinutes(), WRITES_PER_SECOND, seed)
            + (EnduranceFaults.CHOSEN.isEmpty() ? "" : " -Dfaults=" + EnduranceFaults.CHOSEN));
    try (var cluster = new EnduranceCluster(directory, BACKUP_INTERVAL, QUOTA_BYTES)) {
      cluster.run("version").lines().forEach(this::report);
      cluster.start();
      var samples =
          new ResourceSamples(
              cluster.members(), cluster.backups(), directory.resolve("samples.csv"));
      var faults =
          new EnduranceFaults(cluster, random.nextLong(), totals.writes::sum, this::report);
      runLoad(cluster, faults, samples);
      report(totals.toString());
      List<String> missing = faults.count();

      var problems = new ArrayList<>(samples.growing(DURATION, this::report));
      if (!CHECKS_GROWTH) {
        report("growth does not fail this run, which is too short to level off");
        problems.clear();
      }
      if (NEEDS_ALL_FAULTS) {
        problems.addAll(missing);
      }
      if (totals.writes.sum() < 0.9 * WRITES_PER_SECOND * DURATION.toSeconds()) {
        problems.add("fewer than 90% of the writes were made; use a less busy machine");
      }
      checkData(cluster);
      problems.addAll(cluster.unexpectedErrors());
      assertThat(problems).isEmpty();
      new PosixDisk().deleteTree(cluster.data());
      report("PASSED");
    } catch (Exception | AssertionError e) {
      report("FAILED, and the data is kept in " + directory + ": " + e);
      throw e;
    }
  }

  private void runLoad(EnduranceCluster cluster, EnduranceFaults faults, ResourceSamples samples)
      throws Exception {
    var pool = Executors.newCachedThreadPool();
    try {
      started = System.nanoTime();
      var tasks = new ArrayList<Future<?>>();
      for (int i = 0; i < CLIENTS; i++) {
        var client =
            new EnduranceClient(
                "/registry/kind-" + i + "/",
                // Long, distinct names fill the journal with 40 instead of 4 bytes per revision.
                cluster.connector(i + "-client".repeat(18)),
                i % 4 != 0,
                EVENT_TTL,
                random.nextLong(),
                totals);
        clients.add(client);
        tasks.add(
            pool.submit(
                () -> {
                  repeat(Duration.ofSeconds(CLIENTS).dividedBy(WRITES_PER_SECOND), client::step);
                  client.finish();
                  return null;
                }));
      }
      tasks.add(
          pool.submit(
              () -> {
                repeat(SAMPLE_INTERVAL, () -> samples.take(elapsed().toSeconds()));
                return null;
              }));
      injectFaultsAndCompact(cluster, faults, tasks);
      for (Future<?> task : tasks) {
        task.get();
      }
    } finally {
      pool.shutdownNow();
      pool.close();
      clients.forEach(EnduranceClient::close);
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  /** Catches up after a delay, so that each third of the run has the same load. */
  private void repeat(Duration interval, Step step) throws IOException, InterruptedException {
    for (Duration due = interval; !hasElapsed(DURATION); due = due.plus(interval)) {
      step.run();
      Thread.sleep(due.minus(elapsed()));
    }
  }

  /** One thread does both, because a compaction would change the hashes during a comparison. */
  private void injectFaultsAndCompact(
      EnduranceCluster cluster, EnduranceFaults faults, List<Future<?>> tasks) throws Exception {
    int injections = 0;
    int compactions = 0;
    long revision = 1;
    while (!hasElapsed(DURATION)) {
      cluster.checkAlive();
      for (Future<?> task : tasks) {
        if (task.isDone()) {
          task.get();
        }
      }
      if (hasElapsed(COMPACTION_INTERVAL.multipliedBy(compactions + 1))) {
        // Like Kubernetes, keeps one interval of history.
        compact(cluster, revision);
        revision = watchedRevision();
        compactions++;
      }
      if (hasElapsed(FAULT_INTERVAL.multipliedBy(injections + 1)) && !hasElapsed(LAST_FAULT)) {
        // Before the fault, because the loss of a disk would hide a divergence.
        StoreCheck.hashesAgree(cluster.endpoints());
        long before = watchedRevision();
        faults.injectNext(LONGEST_OUTAGE);
        report(
            "recovered; %s writes and %d unexpected errors so far"
                .formatted(totals.writes, cluster.unexpectedErrors().size()));
        checkBackups(cluster, before);
        injections++;
      }
      Thread.sleep(200);
    }
    report(compactions + " compactions");
  }

  private long watchedRevision() {
    return clients.stream().mapToLong(EnduranceClient::watchedRevision).min().orElseThrow();
  }

  /** Retention soon deletes the backups of a fault, so the final restore cannot check them. */
  private void checkBackups(EnduranceCluster cluster, long beforeFault) throws IOException {
    var request = new Keys(ByteString.copyFromUtf8("/registry/")).everything();
    // Not the first member, whose memory is measured.
    try (var store = Store.connect(cluster.endpoints().getLast())) {
      var expected = Clusters.answered(() -> store.range(request));
      long revision = expected.getHeader().getRevision();
      cluster.restoreAcross(
          beforeFault,
          revision,
          restored -> {
            // Leases continue to expire in the restored member.
            var actual = Clusters.answered(() -> restored.range(request.setRevision(revision)));
            assertThat(actual.getKvsCount()).as("restored keys").isEqualTo(expected.getKvsCount());
            for (int i = 0; i < expected.getKvsCount(); i++) {
              EnduranceClient.expect("the restored member", expected.getKvs(i), actual.getKvs(i));
            }
          });
      report(
          "the backups restore all %d keys of revision %d"
              .formatted(expected.getCount(), revision));
    }
  }

  private static void compact(EnduranceCluster cluster, long revision) {
    try (var store = Store.connect(cluster.endpoints().getFirst())) {
      var _ = Clusters.answered(() -> store.compact(revision));
    } catch (StatusRuntimeException e) {
      // An attempt without a response may have succeeded.
      assertThat(e).hasMessageContaining("has been compacted");
    }
  }

  private void checkData(EnduranceCluster cluster) {
    var revisions = new HashSet<Long>();
    Consumer<Store> check =
        store -> {
          clients.forEach(client -> client.compareWith(store));
          revisions.add(Clusters.answered(store::revision));
          assertThat(revisions).as("final revisions").hasSize(1);
        };
    for (String endpoint : cluster.endpoints()) {
      try (var store = Store.connect(endpoint)) {
        check.accept(store);
      }
    }
    StoreCheck.hashesAgree(cluster.endpoints());
    report("all members match the model, and have equal hashes");
    cluster.stopAndRestore(check);
    report("the restored backup matches the model at revision " + revisions.iterator().next());
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - started);
  }

  private boolean hasElapsed(Duration time) {
    return elapsed().compareTo(time) >= 0;
  }

  private void report(String text) {
    String line = Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + text + "\n";
    try {
      Files.writeString(
          directory.resolve("report.txt"),
          line,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
