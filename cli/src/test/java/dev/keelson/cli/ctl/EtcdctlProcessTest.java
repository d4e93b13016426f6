package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.client.Bytes;
import dev.keelson.client.Get;
import dev.keelson.client.KeyRange;
import dev.keelson.member.testing.Program.Keelson;
import dev.keelson.member.testing.TestProcess;
import java.io.File;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcdctl as a process that a shell starts through the launcher. */
@Tag("full")
@Tag("safety")
class EtcdctlProcessTest {
  private static final Path DIST =
      Path.of(System.getProperty("keelson.root")).resolve("cli/src/main/dist");

  @TempDir private static Path home;
  private static TestMember member;

  @BeforeAll
  static void install() throws IOException {
    member = TestMember.start(home.resolve("data"));
    Files.createDirectories(home.resolve("bin"));
    var nativeProgram = Keelson.nativeProgram();
    if (nativeProgram.isPresent()) {
      Files.createSymbolicLink(home.resolve("bin/etcdctl"), nativeProgram.get());
      return;
    }
    Files.createDirectories(home.resolve("lib"));
    Files.copy(DIST.resolve("bin/keelson"), home.resolve("bin/etcdctl"));
    Files.copy(DIST.resolve("command.jvm"), home.resolve("command.jvm"));
    var links = new ArrayList<String>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      links.add(Integer.toString(links.size()));
      Files.createSymbolicLink(
          home.resolve("lib").resolve(links.getLast()), Path.of(entry).toAbsolutePath());
    }
    Files.write(home.resolve("command-class-path"), links);
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  private static TestProcess bash(String script) throws IOException {
    var environment = new HashMap<>(member.environment());
    environment.put("KEELSON_JAVA_HOME", System.getProperty("java.home"));
    environment.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
    return KeelsonProcess.start(home, environment, List.of("bash", "-c", script));
  }

  private static void succeeds(String script) throws IOException {
    try (var shell = bash(script)) {
      assertThat(shell.awaitExit()).as(shell.logText()).isZero();
    }
  }

  private static String output(String... words) {
    return Run.of(List.of(words), "", member.environment()).said();
  }

  @Test
  void argumentsAreStoredByteForByte() throws IOException {
    succeeds("LC_ALL=C.UTF-8 etcdctl put $'caf\\xe9' $'\\xff\\xfe'");

    assertThat(output("get", "caf", "--prefix", "--hex"))
        .isEqualTo("\\x63\\x61\\x66\\xe9\n\\xff\\xfe\n");
  }

  @Test
  void aProgramInheritsTheEnvironmentUnchanged() throws IOException {
    succeeds(
        """
        caller=(env -u PWD -u LC_ALL -u LANG home=mine a.b=c raw=$'\\xff')
        diff <("${caller[@]}" env | sort) \\
          <("${caller[@]}" etcdctl lock e env | grep -av ^ETCD_LOCK_ | sort)
        """);
  }

  @Test
  void aProgramGetsItsArgumentsByteForByte() throws IOException {
    succeeds(
        """
        word=$'\\xff\\xfe it\\'s $(x) %s\\xe9\\n'
        etcdctl lock $'n\\xe9' -- bash -c 'printf %s "$0" "${ETCD_LOCK_KEY%/*}"' "$word" |
          cmp - <(printf %s "$word" $'n\\xe9')
        """);
  }

  @Test
  void aSignalReleasesTheLockOrCancelsTheWait() throws Exception {
    // A script's background job inherits an ignored SIGINT.
    try (var holder = bash("exec etcdctl lock l");
        var client = member.connect()) {
      var _ = holder.awaitLine("l/");
      var line = Get.range(KeyRange.prefix(Bytes.of("l/")));
      try (var waiter = bash("trap '' INT; exec etcdctl lock l")) {
        Awaitility.await()
            .atMost(TestProcess.PATIENCE)
            .until(() -> client.kv().run(line).keyValues().size() == 2);
        succeeds("kill -INT " + waiter.pid());

        assertThat(waiter.awaitExit()).isEqualTo(1);
        assertThat(waiter.lines()).containsExactly("Error: context canceled");
      }
      holder.terminate();

      assertThat(holder.awaitExit()).isZero();
      assertThat(client.kv().run(line).keyValues()).isEmpty();
    }
  }

  @Test
  void aSignalLetsTheProgramOfALockFinish() throws Exception {
    String program = "kill $PPID; sleep 1; exit 7";
    try (var lock = bash("exec etcdctl lock p -- sh -c '" + program + "'")) {
      assertThat(lock.awaitExit()).isEqualTo(7);
    }
  }

  @Test
  void aSignalEndsAnElectionSuccessfully() throws Exception {
    try (var leader = bash("exec etcdctl elect v proposal");
        var observer = bash("exec etcdctl elect -l v")) {
      var _ = leader.awaitLine("proposal");
      var _ = observer.awaitLine("proposal");
      observer.terminate();
      leader.terminate();

      assertThat(observer.awaitExit()).isZero();
      assertThat(leader.awaitExit()).isZero();
    }
  }

  @Test
  void aSignalKillsAWatch() throws Exception {
    assertThat(output("put", "w", "first")).isEqualTo("OK\n");
    try (var watch = bash("exec etcdctl watch w --rev=1")) {
      var _ = watch.awaitLine("first");

      // Java reports death by SIGTERM like the exit code 143, so check that no handler exists.
      String status = Files.readString(Path.of("/proc/" + watch.pid() + "/status"));
      var caught = new BigInteger(status.replaceFirst("(?s).*SigCgt:\\s*(\\w+).*", "$1"), 16);
      assertThat(caught.testBit(15 - 1)).isFalse();
    }
  }

  @Test
  void runningOutOfTheConfiguredHeapIsOneLine() throws IOException {
    try (var put = bash("head -c 40000000 /dev/zero | KEELSON_JAVA_OPTS=-Xmx24m etcdctl put k")) {
      assertThat(put.awaitExit()).isEqualTo(1);
      assertThat(put.lines()).singleElement().asString().startsWith("Error: out of memory");
    }
  }
}
