package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonCommands;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Put;
import dev.keelson.client.recipe.FencedMutex;
import dev.keelson.machine.net.ReservedPort;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages of commands that fail. */
@Timeout(300)
class CtlTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir private Path scratch;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          get a --prefx | 1 | unknown flag: --prefx; did you mean --prefix?
          lease grand 5 | 1 | unknown command 'lease grand'; did you mean 'lease grant'?
          quota rm /a/ | 1 | unknown command 'quota rm'; did you mean 'quota delete'?
          quota get | 1 | unknown command 'quota get'; did you mean 'quota list'?
          member rm 1 | 1 | unknown command 'member rm'; did you mean 'member remove'?
          --hex gett a | 1 | unknown command 'gett'; did you mean 'get'?
          get a --endpoints=here | 128 | --endpoints: 'here' is not host:port
          get a --endpoints=h:70000 | 128 | --endpoints: 'h:70000' is not host:port
          get a --cert=me.pem | 128 | --cert and --key must be used together
          get a --cacert= | 128 | empty string is passed to --cacert option
          get a -w xml | 4 | --write-out=xml: must be simple, json, fields, table or protobuf
          put a b c | 128 | too many arguments: a value with spaces needs quotes
          lock a --ttl=0 | 128 | --ttl=0: must be at least 1
          lease revoke zz | 128 | bad lease ID 'zz', expecting ID in Hex
          """)
  void aMistakeIsOneLineAndAnExitCode(String line, int exitCode, String message) {
    assertThat(Run.of(line, Map.of())).isEqualTo(new Run(exitCode, "Error: " + message + "\n"));
  }

  @Test
  void whereNobodyListensIsSaidAndWhatToDo() {
    try (var port = ReservedPort.any()) {
      var environment =
          Map.of("ETCDCTL_ENDPOINTS", port.endpoint(), "ETCDCTL_DIAL_TIMEOUT", "50ms");
      var lines = List.of("get a", "put a 1", "status", "watch a", "lock a", "member list");
      for (String line : lines) {
        assertThat(Run.of(line, environment))
            .as(line)
            .isEqualTo(
                new Run(
                    CtlException.FAILED,
                    "Error: no member can be reached: "
                        + port.endpoint()
                        + ": Connection refused\n"));
      }
    }
  }

  @Test
  void keelsonUpIsSuggestedOnlyIfNothingListensAtTheDefaultEndpoint() {
    var defaults = List.of("127.0.0.1:2379");

    assertThat(Failures.unreachable(defaults, "Connection refused")).contains("`keelson up`");
    assertThat(Failures.unreachable(defaults, "it does not speak TLS")).doesNotContain("keelson");
  }

  @Test
  void theNearerPlaceOfASettingCounts() throws CtlException {
    var environment = Map.of("ETCDCTL_ENDPOINTS", "e:1", "KEELSON_ENDPOINTS", "k:1,k:2");

    assertThat(endpoints(environment, "--endpoints=f:1", "--endpoints=g:1"))
        .containsExactly("f:1", "g:1");
    assertThat(endpoints(environment)).containsExactly("k:1", "k:2");
  }

  private static List<String> endpoints(Map<String, String> environment, String... line)
      throws CtlException {
    var arguments = Arguments.parse(List.of(line), GlobalFlags.ALL);
    var call = Run.call(Program.KEELSON, List.of(line), environment);
    Variables.fill(arguments, new GetCommand(), call, Terminal.ofProcess());
    return Settings.read(arguments, Map.of()).endpoints();
  }

  @Test
  void everyCommandHasItsHelp() {
    for (CtlCommand command : new Commands(Program.KEELSON, new KeelsonCommands()).all()) {
      var help = Run.of(command.name() + " --help", Map.of());
      assertThat(help.exitCode()).isZero();
      assertThat(help.said()).contains("Usage: keelson " + command.name(), "--endpoints");
      command.flags().forEach(flag -> assertThat(help.said()).contains("--" + flag.name()));
    }
  }

  @Test
  void whoWaitsForALockIsToldWhoHoldsIt() throws Exception {
    try (var member = TestMember.start(scratch);
        var client = KeelsonClient.connect(member.endpoint());
        var session = client.leases().keep(Duration.ofMinutes(5))) {
      var holder = new FencedMutex(client, session, "report").lock();
      var said = new ByteArrayOutputStream();
      var terminal = new Terminal(InputStream.nullInputStream(), said, new PrintStream(said, true));
      var waiting =
          CompletableFuture.supplyAsync(
              () ->
                  Ctl.run(
                      Run.call(
                          Program.KEELSON, List.of("lock", "report", "true"), member.environment()),
                      terminal));
      Awaitility.await().atMost(PATIENCE).until(() -> said.size() > 0);
      assertThat(said)
          .hasToString("lock report is held by " + holder.key().utf8() + "; waiting for it\n");

      holder.close();

      assertThat(waiting.get()).isZero();
    }
  }

  @Test
  void lockAndElectFailWhenTheirKeyIsDeleted() throws Exception {
    try (var member = TestMember.start(scratch);
        var client = KeelsonClient.connect(member.endpoint())) {
      for (String command : List.of("lock name", "lock name sleep 600", "elect name me")) {
        var running = CompletableFuture.supplyAsync(() -> Run.of(command, member.environment()));
        Awaitility.await()
            .atMost(PATIENCE)
            .until(() -> client.kv().run(Delete.prefix("name/")).deleted() == 1);

        assertThat(running.get().exitCode()).as(command).isOne();
        assertThat(running.get().said()).contains("session expired");
      }
    }
  }

  @Test
  @Tag("safety")
  @Tag("LK-mutex")
  void lockAndElectDoNotWinWithoutTheirOriginalKey() throws Exception {
    try (var member = TestMember.start(scratch);
        var client = KeelsonClient.connect(member.endpoint())) {
      for (String command : List.of("lock name true", "elect name me")) {
        for (boolean leaseEnds : List.of(true, false)) {
          client.kv().put("name/owner", "");
          var running = CompletableFuture.supplyAsync(() -> Run.of(command, member.environment()));
          var queue = Get.prefix("name/").descendingBy(Get.Order.CREATE_REVISION);
          var waiter =
              Awaitility.await()
                  .atMost(PATIENCE)
                  .until(() -> client.kv().run(queue).keyValues(), keys -> keys.size() == 2)
                  .getFirst();

          if (leaseEnds) {
            assertThat(client.leases().revoke(waiter.lease())).isTrue();
          } else {
            var _ = client.kv().run(Delete.key(waiter.key()));
            var again = Put.of(waiter.key(), waiter.value()).withLease(waiter.lease());
            // The command may have noticed the deletion, and revoked its lease.
            var _ = client.kv().async().run(again).exceptionally(_ -> null).join();
          }
          var _ = client.kv().run(Delete.key("name/owner"));

          assertThat(running.get().exitCode()).as(command).isOne();
          assertThat(running.get().said()).contains("session expired");
        }
      }
    }
  }

  @Test
  void wordsAreTakenFromTheCommandLineItself() {
    byte[] line = "java\0-cp\0x\0put\0ключ\0ü\0".getBytes(StandardCharsets.UTF_8);

    assertThat(RawArguments.last(3, line)).containsExactly("put", "ключ", "ü");
  }
}
