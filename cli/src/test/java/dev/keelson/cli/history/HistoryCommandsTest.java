package dev.keelson.cli.history;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.keelson.cli.KeelsonCommands;
import dev.keelson.cli.ctl.Invocation;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Program;
import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.TestMember;
import dev.keelson.client.Bytes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.server.support.values.Frames;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** tree, log, history, diff and get on one member. Revisions before 4 are compacted. */
@Tag("full")
class HistoryCommandsTest {
  private static final String ODD =
      "a\033[2J" + Character.toString(0x9b) + Character.toString(0x202e);
  private static final String SECRET_KEY = "/registry/secrets/shop/db";
  private static final String SECRET =
      "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"data\":{\"password\":\"%s\"}}";
  private static final String ZONE = Times.name(ZoneId.systemDefault());
  private static TestMember member;

  @BeforeAll
  static void start(@TempDir Path directory) {
    member = TestMember.start(directory);
    ok("put", "/old", "1"); // revision 2
    ok("put", "/old", "2");
    ok("put", "/app/config", "{\"replicas\":1,\"name\":\"shop\"}"); // 4
    ok("compaction", "4");
    ok("put", "/app/config", "{\"replicas\":3,\"name\":\"shop\"}");
    ok("put", "/app/jobs/a", "x"); // 6
    ok("put", "/app/jobs/b", "y");
    ok("del", "/app/jobs/", "--prefix"); // 8
    ok("put", SECRET_KEY, SECRET.formatted("hunter1"));
    ok("put", SECRET_KEY, SECRET.formatted("hunter2")); // 10
    ok("put", "/odd/" + ODD, "plain");
    ok("put", "/odd/" + ODD, ODD); // 12
    ok("put", "/long", "é".repeat(200_000));
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  private static Run run(String... words) {
    return Run.of(List.of(words), "", member.environment());
  }

  private static String ok(String... words) {
    Run run = run(words);
    assertThat(run.exitCode()).as(run.said()).isZero();
    return run.said();
  }

  @Test
  void offeredCommandsKeepTheKeyAndTheCluster(@TempDir Path directory) {
    var shell = Pasted.typing(directory, member.environment());

    assertThat(shell.follow(shell.type("history /app/jobs/"), "log"))
        .contains("/app/jobs/a")
        .doesNotContain("/app/config");
    assertThat(shell.follow(shell.type("diff /app/jobs/a --from=4 --to=5"), "history"))
        .containsPattern("(?m)^ *8 ");
  }

  /** The lines with single spaces, and without the times that differ between runs. */
  private static List<String> lines(String... words) {
    return ok(words)
        .replaceAll(
            "\\d{4}-\\d\\d-\\d\\d [0-9:.]+([-+]\\d\\d:00)?( UTC| [-+]\\d\\d:\\d\\d( \\(.*?\\))?)?",
            "T")
        .replaceAll("(?<=\\S) +", " ")
        .lines()
        .toList();
  }

  private static JsonObject json(String... words) {
    String all =
        ok(Stream.concat(Stream.of(words), Stream.of("-w", "json")).toArray(String[]::new));
    return JsonParser.parseString(all.substring(all.indexOf('{'))).getAsJsonObject();
  }

  @Test
  void logIsFilteredByClientAndKindOfChange() {
    assertThat(column(json("log", "/app/", "--change=delete"), "changes", "revision"))
        .containsOnly("8");
    assertThat(
            column(
                json("log", "/app/", "--change=create,update", "--client=127.0.0.1"),
                "changes",
                "revision"))
        .containsExactly("7", "6", "5", "4");
    assertThat(ok("log", "--client=billing")).startsWith("No changes");
    assertThat(run("log", "--change=put").said()).contains("create, update or delete");
  }

  @Test
  void commandsAcceptTheSameSpellings() {
    for (String command :
        List.of("tree", "log", "history /app/config", "du", "top", "quota list")) {
      for (String flag : List.of("--all", "--limit=0", "-w table")) {
        ok((command + " " + flag).split(" "));
      }
    }
    ok("du", "--consistency=s");
    assertThat(column(json("history", "/app/config", "--since=5"), "versions", "revision"))
        .containsExactly("5");
    assertThat(ok("diff", "/app/config", "--since=4", "--until=5"))
        .isEqualTo(ok("diff", "/app/config", "--from=4", "--to=5"));
    assertThat(column(json("tree", "/app/"), "children", "key_base64"))
        .contains("L2FwcC9jb25maWc=");
    assertThat(column(json("du", "--all"), "children", "prefix_text")).contains("/app/");
    assertThat(
            ok(
                "move-leader",
                json("member", "list")
                    .getAsJsonArray("members")
                    .get(0)
                    .getAsJsonObject()
                    .get("name")
                    .getAsString()))
        .contains("transferred");
  }

  private static List<String> column(JsonObject json, String list, String field) {
    return json.getAsJsonArray(list).asList().stream()
        .map(row -> row.getAsJsonObject().get(field).getAsString())
        .toList();
  }

  @Test
  void treeListsOneLevel() {
    assertThat(lines("tree", "--limit=3"))
        .containsExactly(
            "KEYS VALUES REVISION NAME",
            "1 28 B - /app/",
            "- 391 KiB 13 /long",
            "1 10 B - /odd/",
            "More entries follow. Use a longer prefix, or --limit=0 to list all.");
    assertThat(lines("tree", "/app", "--at=7"))
        .endsWith("- 28 B 5 /app/config", "2 2 B - /app/jobs/");
    assertThat(lines("tree", "/app/", "--deleted")).endsWith("- deleted - /app/jobs/");
    assertThat(lines("tree", "/none")).containsExactly("No keys with the prefix /none.");
    assertThat(column(json("tree", "/o"), "children", "key_text")).containsExactly("/odd/", "/old");
  }

  @Test
  void logListsChangesNewestFirst() {
    assertThat(lines("log", "/app/", "--keys=1", "--limit=2"))
        .containsExactly(
            "REVISION TIME (" + ZONE + ") CLIENT CHANGE KEY",
            "8 T 127.0.0.1 delete /app/jobs/a",
            "8 ... and 1 more (0 written, 2 deleted in total; --keys=0 lists all)",
            "7 T 127.0.0.1 create /app/jobs/b",
            "Older changes follow. Use --until=6, or --limit=0 to list all.");
    assertThat(column(json("log", "--since=5", "--until=8"), "changes", "revision"))
        .containsExactly("8", "8", "7", "6", "5");
    assertThat(ok("log", "/app/")).contains("Changes before revision 4 are compacted");
  }

  @Test
  void printedTimesSelectTheirRevisions() {
    var log = json("log");
    List<String> times = column(log, "changes", "time");
    List<String> revisions = column(log, "changes", "revision");
    String time = times.get(revisions.indexOf("7"));
    // Several revisions may share a millisecond.
    List<String> expected = revisions.subList(times.indexOf(time), times.lastIndexOf(time) + 1);

    assertThat(column(json("log", "--since", time, "--until", time), "changes", "revision"))
        .isEqualTo(expected);
    assertThat(lines("get", "/app/config", "--at", time, "--keys-only"))
        .containsExactly(
            "At T, the store was at revision " + expected.getFirst() + ".", "/app/config", "");
  }

  @Test
  void historyListsVersions() {
    assertThat(lines("history", "/app/jobs/a"))
        .endsWith("8 T 127.0.0.1 delete -", "6 T 127.0.0.1 create 1 B x");
    assertThat(lines("history", "/app/config", "--decode", "--until=4"))
        .containsExactly(
            "create at revision 4, T, 127.0.0.1",
            "    {",
            "      \"replicas\": 1,",
            "      \"name\": \"shop\"",
            "    }");
    assertThat(ok("history", "/old")).contains("History before revision 4 is compacted");
    assertThat(column(json("history", "/old"), "versions", "value")).containsExactly("Mg==");
  }

  @Test
  void diffShowsChangedLines() {
    assertThat(lines("diff", "/app/config", "--from=4", "--decode"))
        .containsExactly(
            "--- /app/config revision 4, T, 127.0.0.1",
            "+++ /app/config revision 5, T, 127.0.0.1",
            "@@ -1,4 +1,4 @@",
            " {",
            "- \"replicas\": 1,",
            "+ \"replicas\": 3,",
            "   \"name\": \"shop\"",
            " }");
    assertThat(json("diff", "/app/jobs/a", "--from=5", "--to=6").get("diff").getAsString())
        .endsWith("\n+x\n");
  }

  @Test
  void diffNamesWhoDeletedTheKey() {
    assertThat(lines("diff", "/app/jobs/a"))
        .contains("+++ /app/jobs/a deleted at revision 8, T, 127.0.0.1", "-x");
    assertThat(lines("diff", "/app/jobs/a", "--from=6", "--to=5"))
        .contains("+++ /app/jobs/a does not exist at revision 5");
  }

  @Test
  void diffShowsACreationWhosePreviousRevisionIsCompacted() {
    assertThat(lines("diff", "/app/config", "--to=4"))
        .contains("+{\"replicas\":1,\"name\":\"shop\"}");
  }

  @Test
  void diffSaysThatThePreviousVersionIsCompacted() {
    Run run = run("diff", "/old");

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.said()).contains("/old last changed at revision 3", "version is compacted");
    assertThat(run("diff", "/none").said()).contains("History before revision 4 is compacted");
  }

  @Test
  void timeTypedAsDigitsIsNotAnEmptyPeriod() {
    assertThat(
            List.of(
                run("log", "--since=1405"),
                run("log", "--since=1405", "-wjson"),
                run("log", "--until=1405"),
                run("history", "/old", "--until=1405")))
        .allSatisfy(
            run -> {
              assertThat(run.exitCode()).isEqualTo(1);
              assertThat(run.said()).startsWith("Error:").contains("at revision 13", "14:05");
            });
    assertThat(lines("log", "--since=14")).containsExactly("No changes.");
  }

  @Test
  void getReadsThePastAndLongValues() {
    assertThat(lines("get", "/app/jobs/", "--prefix", "--at=7"))
        .containsExactly("/app/jobs/a", "x", "/app/jobs/b", "y");
    assertThat(json("get", "/app/", "--prefix", "--at=7"))
        .isEqualTo(json("get", "/app/", "--prefix", "--rev=7"));
    assertThat(ok("get", "/long", "--decode", "--print-value-only"))
        .isEqualTo("é".repeat(200_000) + "\n");
  }

  private static Stream<List<String>> commandsThatShow(String key) {
    return Stream.of(
            List.of("history", key),
            List.of("history", key, "--decode"),
            List.of("diff", key),
            List.of("diff", key, "--decode"),
            List.of("get", key, "--at=now"),
            List.of("get", key, "--decode"))
        .flatMap(words -> Stream.of(words, with(words, "-wjson")));
  }

  private static List<String> with(List<String> words, String more) {
    var all = new ArrayList<>(words);
    all.add(more);
    return all;
  }

  @Test
  void secretsAreShownOnlyWithReveal() {
    String encoded =
        json("get", SECRET_KEY)
            .getAsJsonArray("kvs")
            .get(0)
            .getAsJsonObject()
            .get("value")
            .getAsString();

    assertThat(commandsThatShow(SECRET_KEY))
        .allSatisfy(
            words -> {
              assertThat(ok(words.toArray(String[]::new)))
                  .contains("masked")
                  .doesNotContain("hunte", encoded);
              assertThat(ok(with(words, "--reveal").toArray(String[]::new)))
                  .doesNotContain("masked")
                  .containsAnyOf("hunte", encoded);
            });
  }

  @Test
  void compressedValuesAreDecodedAndMasked(@TempDir Path directory) {
    try (var own = TestMember.start(directory);
        var client = KeelsonClient.connect(own.endpoint())) {
      for (String password : List.of("hunter1", "hunter2")) {
        var secret = Frames.stored(copyFromUtf8(SECRET.formatted(password)));
        var json = Frames.deflated(copyFromUtf8("[\"" + password + "\"]"));
        client.kv().put(Bytes.of("/secret"), Bytes.of(secret));
        client.kv().put(Bytes.of("/json"), Bytes.of(json));
      }

      assertThat(commandsThatShow("/secret"))
          .map(words -> Run.of(words, "", own.environment()).said())
          .allSatisfy(said -> assertThat(said).contains("masked").doesNotContain("hunte"));
      assertThat(Run.of("get /secret --decode --reveal", own.environment()).said())
          .contains("password: hunter2");
      assertThat(Run.of("diff /json", own.environment()).said())
          .contains("-  \"hunter1\"", "+  \"hunter2\"");
    }
  }

  @Test
  void controlCharactersAreNeverPrinted() {
    var lists =
        Stream.of(
            List.of("tree", "/odd/"),
            List.of("log", "/odd/"),
            List.of("history", "/no" + ODD),
            List.of("log", "--since=" + ODD));

    assertThat(
            Stream.concat(
                commandsThatShow("/odd/" + ODD),
                lists.flatMap(words -> Stream.of(words, with(words, "-wjson")))))
        .allSatisfy(
            words ->
                assertThat(run(words.toArray(String[]::new)).said())
                    .isNotEmpty()
                    .doesNotContainPattern("[\\p{C}&&[^\n]]"));
    assertThat(ok("get", "/odd/" + ODD, "--at=12"))
        .contains("\na\\x1b[2J\\u009b\\u202e\n", "use --rev=12");
  }

  @Test
  void failuresNameTheRemedy() {
    assertThat(
            List.of(
                run("get", "/old", "--at=2"),
                run("diff", "/old", "--from=2"),
                run("tree", "--at=3")))
        .allSatisfy(
            run -> assertThat(run.said()).contains("oldest readable revision is 4", "backups"));
    assertThat(run("get", "/old", "--at=99").said()).contains("the store is at revision 13");
    assertThat(run("get", "/old", "--at=2999-01-01").said()).contains("is in the future");
    assertThat(run("get", "/old", "--at=5", "--rev=5").exitCode()).isEqualTo(128);
    assertThat(run("log", "--since=1m", "--until=1h").said()).contains("is after --until");
    assertThat(run("diff", "/none", "--from=5").exitCode()).isEqualTo(1);
  }

  @Test
  void serverWithoutInspectIsSkippedOrExplained() throws IOException {
    var etcd =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .build()
            .start();
    try {
      String endpoints = "--endpoints=127.0.0.1:" + etcd.getPort();

      assertThat(run("log", endpoints).said()).contains("etcd or an older version of Keelson");
      assertThat(ok("history", "/app/config", endpoints + "," + member.endpoint()))
          .contains("replicas");
    } finally {
      etcd.shutdownNow();
    }
  }

  @Test
  void etcdctlHasNoNewFlags() {
    var call =
        new Invocation(
            Program.ETCDCTL, List.of("get", "--help"), member.environment(), new KeelsonCommands());

    assertThat(Run.of(call, "").said())
        .contains("--rev")
        .doesNotContain("--at", "--decode", "--reveal");
  }
}
