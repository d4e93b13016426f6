package dev.keelson.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.TestMember;
import dev.keelson.client.Delete;
import dev.keelson.client.Put;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Tag("safety")
class KeelsonTransferTest extends TransferContract {
  private Optional<TestMember> member = Optional.empty();

  @Override
  protected String start() {
    member = Optional.of(TestMember.start(directory.resolve("member")));
    return member.get().endpoint();
  }

  @AfterEach
  void stop() {
    member.ifPresent(TestMember::close);
  }

  /** Files of this format must stay readable. */
  @Test
  void formatOneHasALineForEachKeyAndEachLineOfText() throws IOException {
    String format1 =
        """
        {
          "keelson_export": 1,
          "prefix": "/a/",
          "keys": [
            {"key": "/a/binary", "value_base64": "AAE="},
            {"key": "/a/empty", "value": ""},
            {"key": "/a/text", "value": [
              "café <b>\\r\\n",
              "two"
            ]},
            {"key_base64": "L2Ev/w==", "value": "one\\n"}
          ]
        }
        """;
    Files.writeString(file(), format1);

    ok("import FILE --yes");

    assertThat(client().kv().get("/a/text").orElseThrow().value().utf8())
        .isEqualTo("café <b>\r\ntwo");
    assertThat(export("/a/")).isEqualTo(format1);
  }

  @Test
  void filesOfEtcdctlAndConsulAreRead() throws IOException {
    ok("put /a/1 one");
    ok("put /a/2 two");
    Files.writeString(file(), ok("get /a/ --prefix -w json"));
    assertThat(run("import FILE --prune --yes").said()).contains("--prune needs --prefix");
    ok("import FILE --prefix=/a/ --dest-prefix=/b/ --prune --yes");
    assertThat(ok("get /b/ --prefix")).isEqualTo("/b/1\none\n/b/2\ntwo\n");

    Files.writeString(file(), ok("get /a/ --prefix -w json --limit=1"));
    assertThat(run("import FILE --prefix=/a/ --prune --yes").said())
        .contains("--prune would delete keys");
    Files.writeString(file(), ok("get /a/ --prefix -w json --keys-only"));
    assertThat(run("import FILE --yes").said()).contains("--keys-only");
    assertThat(ok("get /a/ --prefix")).isEqualTo("/a/1\none\n/a/2\ntwo\n");

    Files.writeString(
        file(),
        """
        [{"key": "app/", "flags": 0, "value": ""},
         {"key": "app/port", "flags": 42, "value": "ODA="}]
        """);
    assertThat(ok("import FILE --dest-prefix=/c/ --yes")).contains("flags of 1 key");
    assertThat(ok("get /c/ --prefix")).isEqualTo("/c/app/\n\n/c/app/port\n80\n");
  }

  @Test
  void pruneStaysWithinWhatWasExported() throws IOException {
    List.of("/a/x/1", "/a/x/y/1").forEach(key -> client().kv().put(key, "v"));
    Files.writeString(file(), export("/a/x/"));
    List.of("/a/other", "/a/x/2", "/a/x/y/2").forEach(key -> client().kv().put(key, "v"));

    assertThat(ok("import FILE --prefix=/a/x/y/ --prune --yes"))
        .contains("ignoring 1 key", "1 key deleted");
    assertThat(ok("import FILE --prefix=/a/ --prune --yes")).contains("1 key deleted");

    assertThat(ok("get /a/ --prefix --keys-only").lines().filter(line -> !line.isEmpty()))
        .containsExactly("/a/other", "/a/x/1", "/a/x/y/1");
    assertThat(run("import FILE --prefix=/b/ --prune --yes").said()).contains("does not overlap");
    assertThat(run("import FILE --dest-prefix= --prune --yes").said()).contains("whole cluster");
    assertThat(run("import FILE --dest-prefix=/b --yes").said()).contains("must end with a slash");
  }

  @Test
  void badFileIsRefusedWithItsLineBeforeAnythingIsWritten() throws IOException {
    var problems =
        Map.of(
            "{'key': '/a/2' 'value': ''}", "invalid JSON near column",
            "{'key': '/a/2', 'vlaue': ''}", "unknown field \"vlaue\"",
            "{'key': '/a/2'}", "the entry has no \"value\"",
            "{'key': '/a/2', 'value': 5}", "\"value\" must be a string",
            "{'key': '/a/2', 'value': '', 'value_base64': ''}",
                "an entry has \"value_base64\" twice",
            "{'key': '/a/2', 'value_base64': 'a b'}", "\"value_base64\" is not valid Base64",
            "{'key': '/a/2', 'value': 'é'}", "\"value\" is not valid Unicode",
            "{'key': '/a/1', 'value': ''}", "the key /a/1 is already on line 2",
            "{'key': '/b/2', 'value': ''}", "the key /b/2 does not have the file's prefix",
            "{'key': '', 'value': ''}", "the entry has no \"key\"");
    for (var problem : problems.entrySet()) {
      String text =
          "{'keelson_export': 1, 'prefix': '/a/', 'keys': [\n{'key': '/a/1', 'value': ''},\n"
              + problem.getKey()
              + "\n]}\n";
      Files.writeString(file(), text.replace('\'', '"'), StandardCharsets.ISO_8859_1);

      Run run = run("import FILE --yes");

      assertThat(run.said()).contains("line 3: " + problem.getValue());
      assertThat(run.exitCode()).isEqualTo(3);
    }
    assertThat(ok("get / --prefix")).isEmpty();
  }

  @Test
  void diffShowsTheValuesAndAnEditedFileIsNotTheReviewedPlan() throws IOException {
    client().kv().put("/a/1", "same\nold\n");
    client().kv().put("/registry/secrets/a", "old password");
    String edited = export("/").replace("old", "new");
    Files.writeString(file(), edited);
    assertThat(ok("import FILE --dry-run")).doesNotContain("+new");
    assertThat(ok("import FILE --dry-run --diff -w json")).contains("-old\\n+new");
    String plan = ok("import FILE --dry-run --diff");
    assertThat(plan)
        .containsSubsequence("/a/1", " same", "-old", "+new", "masked")
        .doesNotContain("password");

    Files.writeString(file(), edited.replace("same", "other"));
    assertThat(run(printedCommand(plan)).said()).contains("not those of the plan");
    Files.writeString(file(), edited.replace("\n", "\r\n"));
    ok(printedCommand(plan));

    assertThat(ok("undo /a/ --to=3 --dry-run --diff")).containsSubsequence("-new", "+old");
  }

  @Test
  void emptyExportWarnsAndMaxDeletesStopsIt() throws IOException {
    ok("put /prod/1 a");
    ok("put /prod/2 b");
    assertThat(ok("export /typo/")).contains("Warning: the export is empty");
    Files.writeString(file(), export("/typo/"));
    String command = "import FILE --dest-prefix=/prod/ --prune --yes";

    assertThat(run(command + " --max-deletes=1").exitCode()).isOne();
    assertThat(run("undo 2 --yes --max-deletes=0").said()).contains("exceeds --max-deletes=0");
    assertThat(stored("/prod/")).hasSize(2);
    assertThat(ok(command)).contains("deletes ALL keys", "2 keys deleted");
  }

  @Test
  void undoLeavesTheKeyOfAReadWriteLockDeleted() {
    long lease = client().leases().grant(Duration.ofHours(1)).id();
    String key = "lock/" + Long.toHexString(lease) + "/write";
    client().kv().run(Put.of(key, "").withLease(lease));
    client().kv().delete(key);

    assertThat(run("undo 3 --yes").said()).contains("Skip 1 key of a live lease");
  }

  @Test
  void typedValueIsNotTakenForBase64() throws IOException {
    for (String word : List.of("enabled", "disabled", "true", "8080", "no==")) {
      Files.writeString(file(), "[\n{\"key\":\"a\",\"flags\":0,\"value\":\"" + word + "\"}]");
      assertThat(run("import FILE --yes").said()).contains("line 2", "Base64");
    }
    Files.writeString(
        file(),
        "{\"header\":{},\"kvs\":[{\"key\":\"YQ==\",\"value\":\"YQ==\"},\n"
            + "{\"key\":\"Yg==\",\"vlaue\":\"YQ==\"}]}");
    assertThat(run("import FILE --yes").said()).contains("line 2: the entry has an unknown field");
    assertThat(stored("")).isEmpty();
  }

  @Test
  void pageAndCommandAgreeOnEditedFiles() throws Exception {
    var random = new Random(Seeds.one(KeelsonTransferTest.class));
    var files = new ArrayList<Path>();
    for (int i = 0; i < Tier.choose(300, 3_000); i++) {
      files.add(Files.write(directory.resolve(i + ".json"), EditedFiles.any(random)));
    }
    List<String> page = EditedFiles.readByThePage(files);

    for (int i = 0; i < files.size(); i++) {
      Run run = run("import --yes " + files.get(i));
      String read =
          run.exitCode() == 3 && run.said().contains(", line ") ? "refused" : stored("").toString();
      assertThat(page.get(i))
          .as("%s%n%s", Files.readString(files.get(i), StandardCharsets.ISO_8859_1), run.said())
          .isEqualTo(read);
      if (!read.equals("refused")) {
        client().kv().run(Delete.prefix(""));
      }
    }
  }
}
