package dev.keelson.cli.ctl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.disk.PosixDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code snapshot salvage}, and the commands that offer it, on the data of a real member. */
@Tag("full")
@Tag("safety")
@Timeout(300)
class SnapshotSalvageCommandTest {
  private static final String ODD_KEY = "odd\t\u001b[2J\nkey";

  @TempDir private Path folder;
  private Path data;
  private Path file;
  private ModelMember member;

  /** The member is restored, so that its WAL cannot replace its store. */
  @BeforeEach
  void writeData() throws Exception {
    data = folder.resolve("data");
    file = folder.resolve("salvaged.db");
    Path backup = folder.resolve("backup.db");
    try (var first = new ModelMember(folder.resolve("first")).start()) {
      call(first, "put", "changed", value(1));
      call(first, "put", ODD_KEY, value(2));
      call(first, "put", ODD_KEY, value(3));
      call(first, "put", "changed", value(4));
      call(first, "snapshot", "save", backup.toString());
    }
    member = new ModelMember(data);
    assertThat(member.restore(backup).exitCode()).isZero();
  }

  @AfterEach
  void stop() {
    member.close();
  }

  @Test
  void corruptOutdatedVersionLosesNothing() throws Exception {
    corrupt(value(1));
    String refusal = restore(data).said();

    String said = shell().succeed(withPaths(Pasted.offered(refusal, "snapshot salvage")));

    assertThat(said).contains("Salvaged 2 keys at revision 5", "No key is lost or outdated");
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(Files.getPosixFilePermissions(list()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(list()).isEmptyFile();
    assertThat(folder).isDirectoryNotContaining("glob:**/keelson-salvage-*");
    String restore = Pasted.offered(said, "snapshot restore");
    assertThat(shell().succeed(restore + " --data-dir=" + folder.resolve("new")))
        .contains("restored revision 1000000005 ");
  }

  @Test
  void corruptCurrentVersionIsListedAndNotReplacedByAnOlderOne() throws Exception {
    corrupt(value(3));

    var run = salvage("-w", "json");

    assertThat(run.exitCode()).as(run.said()).isEqualTo(6);
    assertThat(run.said()).contains("\"complete\":false", "\"keys\":1,\"lost\":1,\"outdated\":0");
    assertThat(list()).hasContent("lost\todd\\t\\x1b[2J\\nkey");
    try (var restored = new ModelMember(folder.resolve("new"))) {
      assertThat(restored.restore(file).exitCode()).isZero();
      assertThat(call(restored.start(), "get", "", "--prefix"))
          .isEqualTo("changed\n" + value(4) + "\n");
    }
    assertThat(run("recover", data.toString()).said()).contains("keelson snapshot salvage");
  }

  @Test
  void unreadableUsersNeedConsent() throws Exception {
    corrupt("meta/auth");

    var refused = salvage();
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.said()).contains("authentication disabled", "--allow-stale-state");
    assertThat(file).doesNotExist();

    var accepted = salvage("--allow-stale-state");
    assertThat(accepted.exitCode()).isEqualTo(6);
    assertThat(accepted.said()).contains("Authentication is DISABLED", "Salvaged 2 keys");
  }

  @Test
  void lostWalNeedsConsentBecauseItMayHaveEnabledAuthentication() throws Exception {
    new PosixDisk().deleteTree(data.resolve("member/wal"));

    assertThat(salvage().said()).contains("authentication disabled", "--allow-stale-state");
    assertThat(file).doesNotExist();
    assertThat(salvage("--allow-stale-state").said()).contains("Salvaged 2 keys");
  }

  @Test
  void targetInALinkedWalDirectoryIsRefused() throws IOException {
    Path wal = Files.move(data.resolve("member/wal"), folder.resolve("fast"));
    Files.createSymbolicLink(data.resolve("member/wal"), wal);

    assertThat(run("snapshot", "salvage", data.toString(), data + "/member/wal/x.db").said())
        .contains("must stay unchanged");
  }

  @Test
  void copyOfARunningMemberIsRestoredWithAWarningButDoesNotStart() throws Exception {
    Path copy = folder.resolve("copy");
    copy(data, copy);
    call(member.start(), "put", "copied", "1");
    assertThat(salvage().said()).contains("is in use by another process: stop the member first");
    new PosixDisk().deleteTree(copy.resolve("member/wal"));
    Files.createDirectory(copy.resolve("member/wal"));
    try (var segments = Files.newDirectoryStream(data.resolve("member/wal"), "*.wal")) {
      for (Path segment : segments) {
        Files.copy(segment, copy.resolve(data.relativize(segment)));
      }
    }
    call(member, "put", "late", "1");
    member.stop();
    Files.copy(data.resolve("member/wal/SYNCED"), copy.resolve("member/wal/SYNCED"));

    assertThat(restore(copy).said())
        .contains("Warning: " + copy + " seems to be a copy of a running member")
        .contains("restored revision 6 ");
    var run = run("snapshot", "salvage", copy.toString(), file.toString());
    assertThat(run.exitCode()).isEqualTo(6);
    assertThat(run.said()).contains("copy of a running member", "Salvaged 3 keys");
    assertThat(list()).hasContent("range\t\t");
    String remedy = "create a new cluster from it with `keelson snapshot restore DATA_DIR`";
    assertThat(run("recover", copy.toString()).said()).contains("running member", remedy);
    try (var started = new ModelMember(copy)) {
      assertThatThrownBy(started::start).hasMessageContaining(remedy);
    }
  }

  @Test
  void copyThatLacksTheNewestTablesIsRestoredFromItsWal() throws Exception {
    Path copy = folder.resolve("copy");
    copy(data, copy);
    call(member.start(), "put", "copied", "1");
    member.stop();
    try (var files = Files.walk(data)) {
      for (Path late : files.filter(Files::isRegularFile).toList()) {
        if (!late.toString().endsWith(".sst")) {
          Files.write(copy.resolve(data.relativize(late)), Files.readAllBytes(late));
        }
      }
    }

    assertThat(restore(copy).said())
        .contains("copy of a running member", "the file is missing", "restored revision 6 ");
  }

  @Test
  void markersAreReported() throws IOException {
    Files.writeString(data.resolve("member/CORRUPT"), "a bad block");
    Files.writeString(data.resolve("member/CORRUPT.stopped"), "");
    Files.writeString(data.resolve("member/DIVERGED"), "another hash");
    assertThat(restore(data).said()).contains("has diverged", "keelson snapshot salvage");

    var run = salvage();

    assertThat(run.exitCode()).isEqualTo(6);
    assertThat(run.said()).contains("a bad block", "marked as DIVERGED", "Salvaged 2 keys");
  }

  @Test
  void badArgumentsAreRefused() throws IOException {
    assertThat(run("snapshot", "salvage", data.toString()).exitCode()).isEqualTo(128);
    assertThat(run("snapshot", "salvage", data.toString(), data + "/x.db").said())
        .contains("must stay unchanged");
    assertThat(run("snapshot", "salvage", data + "/none", file.toString()).said())
        .contains("none does not exist");
    assertThat(run("snapshot", "salvage", data + "/member/wal", file.toString()).said())
        .contains("is not the data directory of a Keelson member");
    Files.writeString(file, "kept");
    assertThat(salvage())
        .isEqualTo(new Run(1, "Error: " + file + " already exists: choose another file name\n"));
    assertThat(file).hasContent("kept");
  }

  /** Fills a block of its own, and is not compressed. */
  private static String value(int seed) {
    var bytes = new byte[3_000];
    new Random(seed).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private List<Path> tables() throws IOException {
    try (var files = Files.walk(data)) {
      return files.filter(one -> one.toString().endsWith(".sst")).toList();
    }
  }

  private void corrupt(String stored) throws IOException {
    int found = 0;
    for (Path table : tables()) {
      byte[] bytes = Files.readAllBytes(table);
      int at =
          new String(bytes, ISO_8859_1).indexOf(stored.substring(5, Math.min(30, stored.length())));
      if (at >= 0) {
        bytes[at] ^= 1;
        Files.write(table, bytes);
        found++;
      }
    }
    assertThat(found).as("tables with the text").isPositive();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path one : files.toList()) {
        Files.copy(one, to.resolve(from.relativize(one)));
      }
    }
  }

  private Path list() {
    return Path.of(file + ".lost");
  }

  private Pasted shell() {
    return new Pasted(folder, Map.of(), "");
  }

  private String withPaths(String command) {
    return command.replace("DATA_DIR FILE", data + " " + file);
  }

  private Run restore(Path source) {
    return run("snapshot", "restore", source.toString(), "--data-dir=" + folder.resolve("new"));
  }

  private Run salvage(String... flags) {
    var words = new ArrayList<>(List.of("snapshot", "salvage", data.toString(), file.toString()));
    words.addAll(List.of(flags));
    return run(words.toArray(String[]::new));
  }

  private static Run run(String... words) {
    return Run.of(List.of(words), "", Map.of());
  }

  private static String call(ModelMember target, String... words) {
    var environment =
        Map.of(
            "KEELSON_ENDPOINTS", target.endpoint(),
            "ETCDCTL_DIAL_TIMEOUT", "60s",
            "ETCDCTL_COMMAND_TIMEOUT", "60s");
    var run = Run.of(List.of(words), "", environment);
    assertThat(run.exitCode()).as(run.said()).isZero();
    return run.said();
  }
}
