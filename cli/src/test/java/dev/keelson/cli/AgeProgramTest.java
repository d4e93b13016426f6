package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.cli.ctl.Run;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.server.EtcdFlags;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Encrypted backups of a real member, with the keys and the program of the age project. */
@Tag("full")
@Timeout(300)
@Tag("safety")
class AgeProgramTest {
  private static final Path AGE = Path.of("/usr/bin/age");

  @TempDir private static Path folder;

  @BeforeAll
  static void writeABackup() throws Exception {
    assumeTrue(Files.isExecutable(AGE), "needs " + AGE + ": Debian's package age");
    run(AGE.resolveSibling("age-keygen"), "-o", "wrong");
    String recipient = run(AGE.resolveSibling("age-keygen"), "-o", "key").split("key: ", -1)[1];
    Path data = folder.resolve("data");
    try (var cluster = new TestCluster(data, 1).startAll()) {
      cluster.awaitLeader();
      cluster.client(0).put("k", "secret");
    }
    String location = "--backup-dir=" + folder.resolve("backups");
    try (var _ =
        new TestCluster(data, 1, location, "--backup-encrypt-to=" + recipient).startAll()) {
      await().atMost(TestProcess.PATIENCE).ignoreExceptions().until(() -> Files.exists(backup()));
    }
  }

  @Test
  void ageDecryptsABackupAndEtcdServesIt() throws Exception {
    External.needsEtcd();
    External.needsEtcdctl();

    run(AGE, "--decrypt", "--identity=key", "--output=plain.db", backup().toString());
    run(RealEtcd.restorer(), "snapshot", "restore", "plain.db", "--data-dir=etcd");

    try (var flags = new EtcdFlags();
        var etcd =
            RealEtcd.start(
                folder,
                flags.of(
                    "default",
                    folder.resolve("etcd"),
                    "--heartbeat-interval=20",
                    "--election-timeout=200"));
        var client = new TestClient(flags.clientPort())) {
      assertThat(RealEtcd.serves(etcd)).as(etcd.logTail()).isTrue();
      assertThat(client.get("k")).isEqualTo("secret");
    }
  }

  @Test
  void theSnapshotCommandsNeedTheRightKeyAndLeaveNothingWithoutIt() throws IOException {
    for (Path source : List.of(backup(), folder.resolve("backups"))) {
      Path target = folder.resolve("from-" + source.getFileName());
      for (String command : List.of("status", "verify", "restore --data-dir=" + target)) {
        String line = "snapshot " + command + " " + source;

        assertRefused(line, "is encrypted: pass its private key with --identity FILE");
        assertRefused(line + " --identity=" + folder.resolve("wrong"), "not encrypted to any key");
        assertRefused(line + " --identity=" + folder.resolve("typo"), "typo: no such file");
        assertThat(target).doesNotExist();

        var run = Run.of(line + " --identity=" + folder.resolve("key"), Map.of());
        assertThat(run.exitCode()).as(run.said()).isZero();
      }
      assertThat(target.resolve("member/wal")).isNotEmptyDirectory();
    }
  }

  private static void assertRefused(String line, String reason) {
    var run = Run.of(line, Map.of());
    assertThat(run.said()).as(line).contains(reason);
    assertThat(run.exitCode()).isEqualTo(1);
  }

  private static Path backup() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("backups"))) {
      return files.filter(file -> file.toString().endsWith(".db.age")).findAny().orElseThrow();
    }
  }

  private static String run(Path program, String... arguments) throws IOException {
    try (var process = RealEtcd.run(folder, program, List.of(arguments))) {
      assertThat(process.awaitExit()).as(process.logText()).isZero();
      return process.logText().strip();
    }
  }
}
