package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.testing.Seeds;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Limits and blocks through the commands, on three members that require certificates. */
@Tag("full")
@Tag("safety")
@Timeout(600)
class ClientQuotaTest {
  private static final List<String> USERS = List.of("root", "billing", "ops@example.com");
  private static final List<String> SELECTORS =
      List.of(
          "root",
          "billing",
          "ops@example.com",
          "127.0.0.1",
          "10.0.0.7",
          "billing@127.0.0.1",
          "billing@10.0.0.7",
          "bill");
  private static final List<String> REQUESTS =
      List.of(
          "put /k v",
          "get /k",
          "get /k --consistency=s",
          "del /k",
          "lease grant 600",
          "export /",
          "compaction 999999");

  private static EmbeddedCluster cluster;
  private static Map<String, String> environment;

  @BeforeAll
  static void start() {
    cluster =
        EmbeddedCluster.builder()
            .members(3)
            .tls()
            .flag("election-timeout", "30000")
            .flag("bcrypt-cost", "4")
            .start();
    environment = new TestMember(cluster, "").environment();
    for (String user : USERS) {
      ok("user add " + user + ":pw");
      ok("user grant-role " + user + " root");
    }
    ok("auth enable");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String ok(String line) {
    Run run = Run.of(line, environment);
    assertThat(run.exitCode()).as("%s: %s", line, run.said()).isZero();
    return run.said();
  }

  private static void set(String flags) {
    // A new cluster has the feature level once its members have agreed.
    Run set =
        await()
            .atMost(Duration.ofMinutes(2))
            .until(
                () -> Run.of("quota set " + flags, environment),
                run -> !run.said().contains("feature level"));
    assertThat(set.exitCode()).as(set.said()).isZero();
  }

  static LongStream seeds() {
    return Seeds.of(ClientQuotaTest.class, 1);
  }

  /** Every user connects from 127.0.0.1 with the certificate of root. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void exactlyTheSelectedClientsAreBlockedAndCanStillRemoveTheRule(long seed) {
    var random = new Random(seed * 0x9e3779b97f4a7c15L);
    var blocks = new HashSet<String>();
    String lease = ok("lease grant 3600").split(" ", 3)[1];
    for (int step = 0; step < 12; step++) {
      String user = USERS.get(random.nextInt(USERS.size()));
      String as = " --user=" + user + ":pw --endpoints=" + cluster.endpoint(random.nextInt(3));
      if (blocks.size() < 1 + random.nextInt(3)) {
        String selector = SELECTORS.get(random.nextInt(SELECTORS.size()));
        set("--block --client=" + selector + (random.nextBoolean() ? " --for=1d" : ""));
        blocks.add(selector);
      } else {
        String selector = blocks.stream().sorted().toList().get(random.nextInt(blocks.size()));
        ok("quota delete --client=" + selector + as);
        blocks.remove(selector);
      }
      assertThat(ok("quota list" + as).lines().filter(line -> line.endsWith("blocked")))
          .hasSameSizeAs(blocks);
      var applying =
          Stream.of(user, "root", "127.0.0.1", user + "@127.0.0.1")
              .filter(blocks::contains)
              .map(rule -> "blocked by the quota of client \"" + rule + "\"")
              .toArray(String[]::new);

      String said = Run.of(REQUESTS.get(random.nextInt(REQUESTS.size())) + as, environment).said();

      if (applying.length == 0) {
        assertThat(said.replaceFirst("Error: .*future revision", "")).doesNotContain("Error");
      } else {
        assertThat(said).containsAnyOf(applying);
      }
      assertThat(ok("lease keep-alive --once " + lease + as)).contains("keepalived");
    }
    blocks.forEach(
        selector ->
            ok(
                "quota delete --client="
                    + selector
                    + " --endpoints="
                    + String.join(",", cluster.endpoints())));
  }

  @Test
  void blockClosesAWatchAtItsNextEvent() throws InterruptedException {
    ok("put /w first");
    var watch = RunningCommand.start(environment, "watch", "/w", "--rev=1", "--user=billing:pw");
    watch.awaitText("first");
    set("--client=billing --block");

    ok("put /w second");

    assertThat(watch.awaitEnd().said())
        .contains("blocked by the quota of client \"billing\"")
        .doesNotContain("second");
    ok("quota delete --client=billing");
  }

  @Test
  void rateNamesItsRuleAndEndsAtItsExpiry() {
    ok("put /large " + "x".repeat(90_000));
    set("--client=billing --read-rate=100");
    ok("get /large --user=billing:pw");

    await()
        .atMost(Duration.ofMinutes(2))
        .until(
            () ->
                Run.of("get /large --user=billing:pw", environment)
                    .said()
                    .contains("the quota of client \"billing\" allows 100 B/s of reads"));
    ok("get /large");

    set("--client=billing --block --for=1s");
    await().atMost(Duration.ofMinutes(2)).until(() -> ok("quota list").contains("expired"));
    ok("get /large --user=billing:pw");
    set("--client=nobody --write-rate=5");
    assertThat(ok("quota list")).contains("nobody").doesNotContain("billing");
    ok("quota delete --client=nobody");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --client=a | either --block or a rate
          --client=a --block --write-rate=1 | either --block or a rate
          --client=a --keys=5 | only to a prefix
          /a/ --client=a --block | either a pattern or --client
          /a/ --keys=5 --for=1h | require --client
          --client=10.0.0.7:5000 --block | without a port
          --client=10.0.0.0/8 --block | without a port or mask
          --client= --block | neither a name nor an address
          --client=a --block --for=0s | at least 1s
          """)
  void mistakeIsNamed(String flags, String cause) {
    Run run = Run.of("quota set " + flags, environment);

    assertThat(run.said()).contains(cause);
    assertThat(run.exitCode()).isEqualTo(CtlException.BAD_ARGS);
  }
}
