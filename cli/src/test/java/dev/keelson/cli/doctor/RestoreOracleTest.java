package dev.keelson.cli.doctor;

import static dev.keelson.cli.doctor.DrillCluster.soon;
import static dev.keelson.cli.doctor.RunningClients.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.keelson.api.console.ClusterRequest;
import dev.keelson.api.console.Verdict;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Run;
import dev.keelson.client.KeelsonClient;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * An operator causes mishaps in a random order while clients run. Doctor and the console must
 * report each one. After the operator has followed the advice, doctor must find nothing, the
 * clients must work, and the newest revision must be restorable.
 */
@Tag("full")
@Tag("safety")
@Timeout(900)
class RestoreOracleTest {
  private static final String BUMP = " --bump-revision=1000000000 --mark-compacted";

  private final Random random = new Random(0);
  private final List<String> restorePoints = new ArrayList<>();
  private final Path folder;
  private final Path backups;
  private final DrillCluster cluster;
  private RunningClients clients;

  private enum Mishap {
    BLOCKED_CLIENT,
    RATE_LIMIT,
    LOST_FILE,
    RESTORE,
    DISK_ROLLBACK,
    UNSERVED_ADDRESS
  }

  RestoreOracleTest(@TempDir Path folder) {
    this.folder = folder;
    this.backups = folder.resolve("backups");
    this.cluster = new DrillCluster(folder, 3);
  }

  static LongStream seeds() {
    return Seeds.of(RestoreOracleTest.class, 1, 3);
  }

  @BeforeEach
  void startClients() {
    IntStream.rangeClosed(1, 3).forEach(this::start);
    clients = new RunningClients(IntStream.rangeClosed(1, 3).mapToObj(cluster::endpoint).toList());
  }

  @AfterEach
  void close() {
    try (cluster) {
      clients.close();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void doctorIsGreenOnlyIfClientsAndARestoreWork(long seed) throws Exception {
    random.setSeed(seed);
    var mishaps = new ArrayList<>(List.of(Mishap.values()));
    Collections.shuffle(mishaps, random);
    assertHealthy(false);
    for (Mishap mishap : mishaps) {
      System.out.println("seed " + seed + ": " + mishap);
      switch (mishap) {
        case BLOCKED_CLIENT -> limit("--client=app --block", "quota of client app");
        case RATE_LIMIT -> limit("fence --read-rate=1", "quota fence");
        case LOST_FILE -> loseFile();
        case RESTORE -> restoreTwice();
        case DISK_ROLLBACK -> rollBackDisks();
        case UNSERVED_ADDRESS -> misconfigureAddress();
      }
      assertHealthy(mishap == Mishap.RESTORE || mishap == Mishap.DISK_ROLLBACK);
    }
  }

  private void start(int member, String... flags) {
    cluster.start(
        member,
        Stream.concat(Stream.of("--backup-dir=" + backups, "--bcrypt-cost=4"), Stream.of(flags))
            .toArray(String[]::new));
  }

  private void assertHealthy(boolean afterRestore) throws InterruptedException {
    soon().untilAsserted(() -> cluster.doctor(ROOT.strip()).assertHealthy());
    clients.assertWorking(afterRestore);
    awaitRestorable();
    String timeline =
        cluster
            .awaitFinding(ROOT.strip(), "cluster", "saves its backups in timeline")
            .text()
            .replaceFirst(".* timeline (\\w+).*", "$1");
    restorePoints.add(" --timeline=" + timeline + " --revision=" + clients.token());
  }

  private void awaitRestorable() {
    soon()
        .untilAsserted(
            () ->
                assertThat(cluster.run("snapshot status -w json " + backups))
                    .containsPattern("(?i)last_?revision\":" + clients.token() + "\\b"));
  }

  private DoctorReport.Entry awaitReport(String subject, String phrase) {
    var finding = cluster.awaitFinding(ROOT.strip(), subject, phrase);
    assertThat(finding.level()).isNotEqualTo("note");
    try (var console =
        KeelsonClient.builder()
            .endpoints(cluster.endpoint(1))
            .credentials("root", "secret")
            .build()) {
      soon()
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                var overview =
                    console
                        .raw()
                        .read(InspectGrpc.getClusterMethod(), ClusterRequest.getDefaultInstance())
                        .join();
                assertThat(overview.getFindingsList())
                    .anyMatch(
                        found ->
                            finding.text().equals(found.getAbout() + " " + found.getProblem()));
                assertThat(overview.getVerdict().getState()).isEqualTo(Verdict.State.DEGRADED);
              });
    }
    return finding;
  }

  private void limit(String quota, String subject) {
    cluster.run("quota set " + quota + ROOT);
    soon()
        .until(
            () ->
                Run.of(
                        "get fence --user=app:app --command-timeout=2s",
                        Map.of("ETCDCTL_ENDPOINTS", cluster.endpoint(1)))
                    .said()
                    .matches("(?s).*(blocked|too many|deadline|timed out).*"));
    cluster.run(awaitReport(subject, "reject").command("quota delete") + ROOT);
  }

  /** The repair follows at once, so only its result is certain to be seen. */
  private void loseFile() throws Exception {
    String name = cluster.run("snapshot backup" + ROOT).split(" ", -1)[1];
    String stream = name.replaceFirst(".*-(\\w+)\\.db", "changes-$1");
    long before = clients.token();
    clients.assertWorking(false);
    cluster.run("compaction " + clients.token() + ROOT); // begins another change file
    soon().until(() -> !files(stream + "-" + clients.token() + "-").isEmpty());
    for (Path file : files(stream + "-" + before + "-")) {
      Files.delete(file);
    }
  }

  private List<Path> files(String prefix) throws IOException {
    try (var all = Files.list(backups)) {
      return all.filter(file -> String.valueOf(file.getFileName()).startsWith(prefix)).toList();
    }
  }

  /** Restores the same revision twice, the second time without one member. */
  private void restoreTwice() throws Exception {
    String command =
        "snapshot restore" + restorePoints.get(random.nextInt(restorePoints.size())) + BUMP;
    restore(command, 3);
    assertHealthy(true);
    restore(command, 2);
    soon().untilAsserted(() -> cluster.run("put other 1" + ROOT));
    start(3); // with its old data
    assertThat(cluster.doctor(ROOT.strip()).problems()).isNotEmpty();
    var _ = cluster.moveAside(3);
    start(3);
  }

  private void restore(String command, int members) throws IOException {
    cluster.stop(1, 2, 3);
    for (int member = 1; member <= members; member++) {
      var _ = cluster.moveAside(member);
      cluster.restore(member, command, backups);
    }
    IntStream.rangeClosed(1, members).forEach(this::start);
  }

  private void rollBackDisks() throws Exception {
    cluster.stop(1, 2, 3);
    for (int member = 1; member <= 3; member++) {
      copy(cluster.dataDir(member), folder.resolve("copy" + member));
    }
    IntStream.rangeClosed(1, 3).forEach(this::start);
    clients.assertWorking(false);
    awaitRestorable();
    for (int member = 1; member <= 3; member++) {
      var _ = cluster.moveAside(member);
      Files.move(folder.resolve("copy" + member), cluster.dataDir(member));
    }
    var finding = startOnOlderDisks();
    boolean accepts = random.nextBoolean();
    if (accepts) {
      cluster.run(finding.command("snapshot backup") + ROOT);
    }
    cluster.stop(1, 2, 3);
    IntStream.rangeClosed(1, 3).forEach(this::start);
    var _ = cluster.awaitFinding(ROOT.strip(), "cluster", "saves its backups in timeline");
    soon().until(() -> cluster.doctor(ROOT.strip()).run().said().contains("older copy") != accepts);
    restore(finding.command("snapshot restore").replace(" LOCATION", ""), 3);
  }

  /** The server log offers the command that reports the finding. */
  private DoctorReport.Entry startOnOlderDisks() {
    var logger = (Logger) LoggerFactory.getLogger("dev.keelson.server.backup");
    var log = new ListAppender<ILoggingEvent>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try {
      IntStream.rangeClosed(1, 3).forEach(this::start);
      var finding = awaitReport("cluster", " to " + clients.token() + " of timeline");
      String doctor = Pasted.offered(log.list.toString(), "doctor") + ROOT;
      var shell = new Pasted(folder, cluster.environment(), "");
      soon().untilAsserted(() -> assertThat(shell.run(doctor).said()).contains(finding.text()));
      return finding;
    } finally {
      logger.detachAppender(log);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private void misconfigureAddress() {
    int member = 1 + random.nextInt(3);
    String url = "http://" + cluster.endpoint(4);
    cluster.stop(member);
    start(
        member,
        "--takeover-client-urls=" + url,
        "--advertise-client-urls=http://" + cluster.endpoint(5));
    assertThat(awaitReport("m" + member, "does not listen on " + url).advice())
        .contains("--listen-client-urls");
    assertThat(
            cluster
                .awaitFinding(
                    ROOT.strip(), "m" + member, "advertises http://" + cluster.endpoint(5))
                .level())
        .isEqualTo("warning");
    cluster.stop(member);
    start(member, "--listen-client-urls=" + url + ",http://" + cluster.endpoint(member));
  }
}
