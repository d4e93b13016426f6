package dev.keelson.cli.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.usage.Forecast;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Run;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.server.maintenance.diagnosis.Growth;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The commands du and top on three members. The later tests change the cluster permanently. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UsageCommandsTest {
  private static final String HOSTILE = "/evil\u001b[2J\u009b\n/key";
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        EmbeddedCluster.builder()
            .members(3)
            .flag("election-timeout", "10000")
            .flag("bcrypt-cost", "4")
            .start();
    for (String key : List.of("/a/x/1", "/a/x/1", "/a/y/1", "/a/key", "app/k", "plain", HOSTILE)) {
      succeed(0, "put", key, "value");
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Run run(int member, String... words) {
    return Run.of(List.of(words), "", environment(member));
  }

  private static Map<String, String> environment(int member) {
    return Map.of(
        "ETCDCTL_ENDPOINTS", cluster.endpoint(member),
        "ETCDCTL_COMMAND_TIMEOUT", "120s",
        "ETCDCTL_DIAL_TIMEOUT", "120s");
  }

  private static String succeed(int member, String... words) {
    var run = run(member, words);
    assertThat(run.exitCode()).as(run.said()).isZero();
    return run.said();
  }

  /** A busy machine may keep a member from responding within a second. */
  private static String awaitTop(String expected, String... words) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(2))
        .until(() -> succeed(0, words), said -> said.contains(expected));
  }

  @Test
  @Order(2)
  void commandsInTheAdviceAboutGrowthShowThePrefix(@TempDir Path directory) {
    var shell = new Pasted(directory, environment(0), "");
    var forecast = Forecast.newBuilder().setPrefix(ByteString.copyFromUtf8("/a/")).build();
    String advice = Growth.finding(forecast).advice();

    assertThat(shell.follow(advice, "du")).contains("total of /a/");
    assertThat(shell.follow(advice, "top")).contains("CLIENT");
  }

  @Test
  @Order(1)
  void duListsOneLevelAndIncludesTheLatestWrite() {
    assertThat(succeed(1, "du"))
        .containsPattern("(?m)^ +3 .* /a/$")
        .containsPattern("(?m)^ +1 .* app/$")
        .containsPattern("(?m)^ +1 .*keys without a child prefix")
        .containsPattern("(?m)^ +6 .* total$")
        .contains("/evil\\x1b[2J\\u009b\\n/", "Counted at revision 8", "The store uses");

    succeed(0, "put", "/a/z/1", "value");

    assertThat(succeed(2, "du", "/a", "--limit=2", "--keys"))
        .containsPattern("(?m)^ +4 .* total of /a/$")
        .contains("(1 more; list them with --all)")
        .containsPattern("MOST REWRITTEN KEYS\n.* 2  /a/x/1\n");
    assertThat(succeed(2, "du", "/none/"))
        .startsWith("No keys under /none/")
        .doesNotContain("Note");
    assertThat(succeed(2, "du", "/a/*/")).contains("* is not a wildcard");
    assertThat(succeed(2, "du", "/evil\\x1b")).contains("$'");
    assertThat(succeed(2, "du", "a/x/")).contains("does not start with a slash");
  }

  @Test
  @Order(2)
  void aSnapshotHasTheFiguresOfItsCluster(@TempDir Path directory) {
    String file = directory.resolve("snapshot.db").toString();
    succeed(0, "del", "app/k");
    succeed(0, "snapshot", "save", file);

    String live = succeed(0, "du", "--all", "--keys", "-w", "json");
    String saved = succeed(0, "du", "--all", "--keys", "-w", "json", "--snapshot", file);

    String varying = ",\"(growth_bytes|growth_seconds|age_millis)\":\\d+|,\"store\":\\{[^}]*}";
    assertThat(saved.replaceAll(varying, ""))
        .isEqualTo(live.replaceAll(varying, ""))
        .contains("{\"prefix\":\"app/\",", "\"keys\":0,\"live_bytes\":0,\"history_bytes\":")
        .doesNotContain("\u001b", "\u009b");
  }

  @Test
  @Order(3)
  void topMergesTheLoadOfAllMembers() {
    succeed(1, "put", "/busy/one/" + HOSTILE, "value");
    succeed(2, "get", "/busy/two/", "--prefix");

    assertThat(awaitTop("3 of 3 members", "top", "--once", "--window=1m", "--limit=50"))
        .contains(" 127.0.0.1\n", " /busy/one/\n", " /busy/two/\n", "/evil\\x1b[2J")
        .doesNotContain("\u001b", "\u009b");
    assertThat(succeed(1, "top", "--window=1m", "--limit=50", "-w", "json"))
        .contains("{\"prefix\":\"/busy/one/\",", "\"calls_per_second\":")
        .doesNotContain("\u001b", "\u009b");
  }

  @Test
  @Order(4)
  void badArgumentsNameTheLimit() {
    assertThat(run(0, "du", "--limit=1001").said()).contains("at most 1000");
    assertThat(run(0, "du", "a", "b").exitCode()).isEqualTo(128);
    assertThat(run(0, "top", "--window=2m").said()).contains("from 5s to 1m");
    assertThat(run(0, "top", "--sort=size").said()).contains("calls, bytes or time");
  }

  @Test
  @Order(5)
  void aUserSeesOnlyReadableKeys() {
    succeed(0, "user", "add", "root:secret");
    succeed(0, "user", "grant-role", "root", "root");
    succeed(0, "user", "add", "anna:secret");
    succeed(0, "role", "add", "reader");
    succeed(0, "role", "grant-permission", "reader", "--prefix", "read", "/a/x/");
    succeed(0, "user", "grant-role", "anna", "reader");
    succeed(0, "auth", "enable");
    String anna = "--user=anna:secret";

    assertThat(succeed(0, "du", "--keys", "--cached", anna))
        .containsPattern("(?m)^ +1 .* total$")
        .contains("Only the keys that you may read")
        .doesNotContain("app/", "/a/y", "evil", "The store uses");
    assertThat(succeed(0, "du", "/a/x/", anna)).doesNotContain("Only the keys");
    assertThat(run(0, "du", "/a/y/", anna).said()).contains("permission denied");
    assertThat(run(0, "du").exitCode()).isNotZero();
    assertThat(run(0, "top", anna).said()).contains("permission denied", "role root");
    assertThat(succeed(0, "top", "--user=root:secret", "--window=1m", "-w", "json"))
        .containsPattern(
            "\"name\":\"anna\",\"address\":\"127.0.0.1\"[^}]*\"refusals_per_second\":(?!0.000)");
  }

  @Test
  @Order(6)
  void aMissingMemberIsNamed() {
    int follower = cluster.awaitLeader() == 2 ? 1 : 2;
    cluster.kill(follower);

    assertThat(awaitTop("2 of 3 members", "top", "--once", "--user=root:secret"))
        .contains("Not included: ");
  }
}
