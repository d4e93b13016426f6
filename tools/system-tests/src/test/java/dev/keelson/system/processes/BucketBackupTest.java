package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.KeelsonClient;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.ClusterLayout;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.server.backup.BackupPlace;
import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.backup.OperatorModel;
import dev.keelson.server.backup.s3.LoopbackClient;
import dev.keelson.server.backup.s3.S3Bucket;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.support.age.Identities;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Backups in a bucket of a real server that speaks the protocol of S3, on loopback. */
@Tag("full")
@Tag("safety")
class BucketBackupTest {
  private static final String KEY = "backup-tester";
  private static final String SECRET = "a-secret-for-no-log";
  private static final String PLACE = "s3://backups/of/this-test";

  private final Program.Keelson program;

  BucketBackupTest() {
    Assumptions.assumeFalse(Programs.isEtcd(), "the commands are ours");
    program = (Program.Keelson) Programs.underTest();
  }

  /** Credentials are named, so that nothing asks a cloud for any. */
  private static Map<String, String> variables(ReservedPort port) {
    return Map.of(
        "AWS_ACCESS_KEY_ID", KEY,
        "AWS_SECRET_ACCESS_KEY", SECRET,
        "AWS_REGION", "us-east-1",
        "AWS_EC2_METADATA_DISABLED", "true",
        "AWS_CONFIG_FILE", "/dev/null",
        "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
        "AWS_ENDPOINT_URL_S3", "http://127.0.0.1:" + port.number());
  }

  @Test
  void aMemberIsRestoredFromTheBucketIntoWhichItSaved() throws IOException {
    Path minio = External.needsMinio();
    try (var port = ReservedPort.any();
        var layout = ClusterLayout.of(1, List.of("--backup-dir=" + PLACE, "--log-level=debug"));
        var server = server(minio, port, layout.root())) {
      server.start();
      MemberSpec spec = layout.members().getFirst();
      Path log = layout.root().resolve("member.log");
      try (var member = new MemberProcess(program, spec, variables(port), log)) {
        member.start();
        member.awaitServing();
        put(spec, "k", "1");
        // The bucket has a backup before the log tells of it, and a kill loses queued lines.
        await()
            .atMost(Clusters.PATIENCE)
            .untilAsserted(
                () -> assertThat(member.logText()).contains("backup written place=" + PLACE));
        await()
            .atMost(Clusters.PATIENCE)
            .untilAsserted(
                () ->
                    assertThat(command(layout, port, "status", "-w=json"))
                        .contains("\"lastRevision\":2"));

        member.kill();
        member.respecify(spec.withDataDir(layout.root().resolve("empty")));
        member.start();
        assertThat(member.awaitExit()).isEqualTo(1);
        assertThat(member.logText()).contains("would start a new cluster, but " + PLACE);

        var lost = spec.withDataDir(layout.root().resolve("restored"));
        var _ = command(layout, port, "restore", flags(lost));
        member.respecify(lost);
        member.start();
        member.awaitServing();

        try (var client = KeelsonClient.connect(spec.endpoint())) {
          assertThat(client.kv().get("k").orElseThrow().text()).isEqualTo("1");
        }
        assertThat(member.logText()).doesNotContain(SECRET);
        assertThat(Files.readString(Path.of("/proc/" + member.pid() + "/cmdline")))
            .doesNotContain(SECRET);
      }
    }
  }

  static LongStream seeds() {
    return Seeds.of(BucketBackupTest.class, 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyRestoreOfAnOperatorEqualsItsTimelineOrRefuses(long seed, @TempDir Path root)
      throws IOException {
    Path minio = External.needsMinio();
    try (var port = ReservedPort.any();
        var server = server(minio, port, root)) {
      server.start();
      try (var place = bucket(port, Identities.NONE)) {
        await().atMost(Clusters.PATIENCE).ignoreExceptions().until(() -> place.list("").isEmpty());
      }

      assertThat(new OperatorModel(seed, root, keys -> bucket(port, keys)).run(50).keySet())
          .containsAnyOf("timelines", "reported problems");
    }
  }

  /** The member's part takes three minutes, because the shortest interval is one. */
  @Test
  void memberDeletesExpiredBackupsFromABucketAtItsQuota() throws IOException {
    Path minio = External.needsMinio();
    var flags =
        List.of(
            "--backup-dir=" + PLACE,
            "--backup-interval=1m",
            "--backup-keep=1",
            "--backup-retention=1m");
    try (var port = ReservedPort.any();
        var layout = ClusterLayout.of(1, flags);
        var server = server(minio, port, layout.root());
        var place = bucket(port, Identities.NONE)) {
      server.start();
      await().atMost(Clusters.PATIENCE).ignoreExceptions().until(() -> place.list("").isEmpty());
      // MinIO responds before it has read the body, so the size matters.
      setQuota(port, 10);
      for (int bytes : List.of(100, 1 << 20, 8 << 20, 30 << 20)) {
        assertThatThrownBy(() -> place.append("probe", new byte[bytes]))
            .as("%d bytes", bytes)
            .isInstanceOf(BackupPlace.FullException.class);
      }
      if (!Tier.isExtended()) {
        return;
      }
      setQuota(port, 1 << 30);

      MemberSpec spec = layout.members().getFirst();
      Path log = layout.root().resolve("member.log");
      try (var member = new MemberProcess(program, spec, variables(port), log)) {
        member.start();
        member.awaitServing();
        try (var client = KeelsonClient.connect(spec.endpoint())) {
          for (int i = 0; i < 9; i++) {
            var _ = client.kv().put("k" + i, "v".repeat(1_000_000));
            var _ = run(layout, port, "backup", "--endpoints=" + spec.endpoint());
          }
        }
        setQuota(port, place.list("").stream().mapToLong(Stored::bytes).sum() + 20_000);

        await()
            .atMost(Duration.ofMinutes(5))
            .untilAsserted(
                () ->
                    assertThat(member.logText())
                        .containsSubsequence(
                            "FullException", "deleted a backup file", "backup written"));
        assertThat(command(layout, port, "status", "-w=json")).contains("\"lastRevision\":10");
      }
    }
  }

  private static BackupPlace bucket(ReservedPort port, Identities keys) {
    return new S3Bucket(
        BackupLocation.Bucket.parse(PLACE).orElseThrow(),
        () -> LoopbackClient.of("http://127.0.0.1:" + port.number(), KEY, SECRET),
        keys);
  }

  private static void setQuota(ReservedPort port, long bytes) throws IOException {
    LoopbackClient.put(
        "http://127.0.0.1:" + port.number() + "/minio/admin/v3/set-bucket-quota?bucket=backups",
        KEY,
        SECRET,
        "{\"quota\":%d,\"size\":%d,\"quotatype\":\"hard\"}".formatted(bytes, bytes));
  }

  /** A directory in its own is a bucket. */
  private static TestProcess server(Path minio, ReservedPort port, Path root) throws IOException {
    Path data = root.resolve("s3");
    var _ = Files.createDirectories(data.resolve("backups"));
    return new TestProcess(
        List.of(
            minio.toString(),
            "server",
            data.toString(),
            "--address=127.0.0.1:" + port.number(),
            "--console-address=127.0.0.1:0"),
        Map.of(
            "MINIO_ROOT_USER",
            KEY,
            "MINIO_ROOT_PASSWORD",
            SECRET,
            "MINIO_BROWSER",
            "off",
            "MINIO_SCANNER_SPEED", // the quota uses the scanner's last result
            "fastest",
            "MINIO_UPDATE",
            "off"),
        root.resolve("s3.log"));
  }

  private static void put(MemberSpec spec, String key, String value) {
    try (var client = KeelsonClient.connect(spec.endpoint())) {
      assertThat(client.kv().put(key, value)).isEqualTo(2);
    }
  }

  private static String[] flags(MemberSpec spec) {
    return new String[] {
      "--name=" + spec.name(),
      "--data-dir=" + spec.dataDir(),
      "--initial-cluster=" + spec.initialCluster(),
      "--initial-cluster-token=" + spec.token(),
      "--initial-advertise-peer-urls=" + spec.peerUrl()
    };
  }

  /** Runs {@code keelson snapshot}, which must succeed, and returns what it has printed. */
  private String command(ClusterLayout layout, ReservedPort port, String verb, String... flags)
      throws IOException {
    return run(
        layout,
        port,
        verb,
        Stream.concat(Stream.of(PLACE), Stream.of(flags)).toArray(String[]::new));
  }

  private String run(ClusterLayout layout, ReservedPort port, String verb, String... flags)
      throws IOException {
    var command = new ArrayList<>(program.java());
    command.addAll(List.of("snapshot", verb));
    command.addAll(List.of(flags));
    Path log = Files.createTempFile(layout.root(), verb, ".log");
    try (var process = new TestProcess(command, variables(port), log)) {
      process.start();
      assertThat(process.awaitExit()).as(process.logTail()).isZero();
      return process.logText();
    }
  }
}
