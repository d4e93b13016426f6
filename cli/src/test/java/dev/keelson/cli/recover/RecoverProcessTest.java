package dev.keelson.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Run;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two of three disks are lost: an operator does what the command says. Then one more is lost. */
@Tag("MB-promote")
@Tag("MB-recover")
@Tag("MB-rejoin")
@Timeout(600)
@Tag("full")
@Tag("safety")
class RecoverProcessTest {
  private static final Pattern INITIAL = Pattern.compile("ETCD_INITIAL_CLUSTER=\"([^\"]+)\"");
  private static final Pattern PROMOTE = Pattern.compile("ETCD_AUTO_PROMOTE=\"([^\"]+)\"");

  private final Map<String, String> environment =
      new HashMap<>(Map.of("ETCDCTL_DIAL_TIMEOUT", "60s", "ETCDCTL_COMMAND_TIMEOUT", "60s"));

  private String run(String line) {
    var run = Run.of(line, environment);
    assertThat(run.exitCode()).as(line + "\n" + run.said()).isZero();
    return run.said();
  }

  @Test
  void whatTheCommandPrintsBringsTheClusterBack() throws IOException {
    try (var cluster = ProcessCluster.start(Members.ofThisBuild(), 3, List.of())) {
      var survivor = cluster.member(0);
      environment.put("ETCDCTL_ENDPOINTS", survivor.endpoint());
      run("put greeting hello");
      cluster.members().forEach(TestProcess::kill);
      for (int lost = 1; lost < 3; lost++) {
        delete(cluster.member(lost).spec().dataDir());
      }
      String dataDir = survivor.spec().dataDir().toString();

      assertThat(Run.of("recover " + dataDir + " --without=m2", environment))
          .extracting(Run::exitCode, run -> run.said().contains("is also missing"))
          .containsExactly(1, true);
      assertThat(Run.of("recover " + dataDir + " " + copyOf(Path.of(dataDir)), environment).said())
          .as("a refusal shows the table by which to choose")
          .contains("REVISION", "LAST WRITE", "both belong to member");
      Path link = Files.createSymbolicLink(Path.of(dataDir + " link"), Path.of(dataDir));
      var flagged =
          List.of(
              "recover", link.toString(), "--bump-revision=9", "--wal-dir=" + link + "/member/wal");
      assertThat(Run.of(flagged, "", environment).said())
          .contains(
              "  keelson recover '%s' --without=m2,m3 --bump-revision=9 --wal-dir='%s/member/wal'\n"
                  .formatted(link, link));
      String advice = run("recover " + dataDir);
      assertThat(advice).contains("Nothing was changed.", "only m2 and m3 acknowledged");
      String steps = run(lineWith(advice, "  keelson recover ").replace("keelson ", ""));

      survivor.start();
      survivor.awaitServing();
      String endpoint = lineWith(steps, "  export ETCDCTL_ENDPOINTS=").split("=", 2)[1];
      assertThat(endpoint).isEqualTo("http://" + survivor.endpoint());
      for (int lost = 1; lost < 3; lost++) {
        var member = cluster.member(lost);
        bringBack(member, Pasted.offered(steps, "member add " + member.spec().name()));
      }

      comesBackByItself(cluster.member(2));

      survivor.kill();
      environment.put("ETCDCTL_ENDPOINTS", cluster.member(1).endpoint());
      assertThat(run("get greeting")).isEqualTo("greeting\nhello\n");
    }
  }

  @Test
  void refusesWhileTheLostMembersHaveAQuorumAndWarnsOfCorruptBlocks() throws IOException {
    try (var cluster =
        ProcessCluster.start(Members.ofThisBuild(), 3, List.of("--election-timeout=5000"))) {
      var survivor = cluster.member(0);
      Path dataDir = survivor.spec().dataDir();
      environment.put("ETCDCTL_ENDPOINTS", survivor.endpoint());
      var value = new byte[6_000];
      var random = new Random(1);
      for (int i = 0; i < 30; i++) {
        random.nextBytes(value);
        done("put k%d %s".formatted(i, HexFormat.of().formatHex(value)));
      }
      survivor.stop();
      environment.put("ETCDCTL_ENDPOINTS", cluster.member(1).endpoint());
      done("get k0");

      String recover = "recover " + dataDir + " --without=m2,m3";
      var refused = Run.of(recover, environment);
      assertThat(refused.said()).contains("seems to have a quorum");
      assertThat(refused.exitCode()).isOne();

      cluster.members().forEach(TestProcess::kill);
      corruptLargestTable(dataDir);
      var mixed =
          Run.of("recover " + dataDir + " " + cluster.member(1).spec().dataDir(), environment);
      assertThat(mixed.said())
          .contains("LAST WRITE", "start them normally", "omit the corrupt directories");
      var restore =
          Run.of("snapshot restore %s --data-dir=%s.new".formatted(dataDir, dataDir), environment);
      assertThat(restore.said()).contains("checksum mismatch");
      assertThat(restore.exitCode()).isNotZero();
      assertThat(Run.of(recover + " --bump-revision=9", environment).said())
          .contains("needs an intact store");
      assertThat(run(recover))
          .contains("the store of m1 is corrupt", "now the only member")
          .doesNotContain("member add");
      assertThat(run("recover " + dataDir))
          .contains("restore a backup")
          .doesNotContain("no data is lost");
    }
  }

  private static void corruptLargestTable(Path dataDir) throws IOException {
    try (var files = Files.walk(dataDir)) {
      var table =
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      byte[] content = Files.readAllBytes(table);
      content[content.length / 2] ^= 1;
      Files.write(table, content);
    }
  }

  /** With the flags that it had. */
  private void comesBackByItself(MemberProcess member) throws IOException {
    member.kill();
    delete(member.spec().dataDir());
    member.start();
    member.awaitLine("this member has rejoined as a voter");
    member.awaitServing();
    assertThat(run("member list").lines()).hasSize(3).noneMatch(line -> line.endsWith("true"));
  }

  private void bringBack(MemberProcess member, String add) {
    String added = done(add.replace("keelson ", ""));
    member.respecify(
        member
            .spec()
            .withInitialCluster(found(INITIAL, added))
            .withFlags(
                "--initial-cluster-state=existing", "--auto-promote=" + found(PROMOTE, added)));
    member.start();
    member.awaitLine("this member is now a voter");
    member.awaitServing();
  }

  /** Runs a command again while the member before it has not caught up, or only just come. */
  private String done(String line) {
    return Awaitility.await()
        .atMost(TestProcess.PATIENCE)
        .until(() -> Run.of(line, environment), run -> run.exitCode() == 0)
        .said();
  }

  private static String found(Pattern pattern, String text) {
    var matcher = pattern.matcher(text);
    assertThat(matcher.find()).as(text).isTrue();
    return matcher.group(1);
  }

  private static String lineWith(String text, String start) {
    return text.lines().filter(line -> line.startsWith(start)).findFirst().orElseThrow().strip();
  }

  private static Path copyOf(Path directory) throws IOException {
    Path copy = directory.resolveSibling("copy");
    try (var files = Files.walk(directory)) {
      for (var file : files.toList()) {
        Files.copy(file, copy.resolve(directory.relativize(file)));
      }
    }
    return copy;
  }

  private static void delete(Path directory) throws IOException {
    try (var files = Files.walk(directory)) {
      for (var file : files.toList().reversed()) {
        Files.delete(file);
      }
    }
  }
}
