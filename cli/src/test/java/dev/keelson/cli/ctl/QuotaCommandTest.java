package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.NotFoundException;
import dev.keelson.client.Quota;
import dev.keelson.client.QuotaExceededException;
import dev.keelson.client.QuotaUsage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Quotas through the commands and the Java client, on one member. */
@Tag("full")
@Tag("safety")
class QuotaCommandTest {
  @TempDir private static Path directory;
  private static TestMember member;
  private static KeelsonClient client;

  @BeforeAll
  static void start() {
    member = TestMember.start(directory.resolve("member"));
    client = member.connect();
  }

  @AfterAll
  static void stop() {
    client.close();
    member.close();
  }

  @AfterEach
  void deleteQuotas() {
    client.quotas().list().forEach(one -> client.quotas().delete(one.quota().pattern()));
  }

  private static Run attempt(String line) {
    return Run.of(line, member.environment());
  }

  private static String run(String line) {
    var run = attempt(line);
    assertThat(run.exitCode()).as("%s: %s", line, run.said()).isZero();
    return run.said();
  }

  @Test
  void fullPrefixIsRejectedWhileOthersAndDeletesWork() {
    run("put /t/a/1 x");
    assertThat(run("quota set /t/*/ --keys=1 --bytes=1KiB"))
        .containsPattern("/t/a/ +1 of 1 +7 B of 1 KiB .* 100% full");

    assertThat(attempt("put /t/a/2 x").said()).contains("prefix \"/t/a/\" uses 1 of 1 keys");
    run("put /t/b/1 x");
    assertThat(run("alarm list")).isEmpty();
    assertThat(attempt("doctor").said()).contains("quota /t/*/", "100% of its limit of keys");
    assertThat(run("quota list -w json --limit=1"))
        .contains(
            "\"pattern\":\"/t/*/\",\"max_bytes\":1024,\"max_keys\":1,",
            "\"prefix_count\":2,\"prefixes\":[{\"prefix\":\"/t/a/\",\"keys\":1,\"bytes\":7,");
    assertThat(attempt("downgrade validate 3.6").said())
        .containsAnyOf("cannot downgrade while quotas are set", "cluster version not found");
    run("del /t/a/1");
    run("put /t/a/2 x");
    run("quota delete /t/*/");
    run("put /t/a/3 x");
    assertThat(run("quota list")).contains("No quotas");
  }

  @Test
  void offeredCommandsReachTheSameCluster() {
    var shell = Pasted.typing(directory, member.environment());
    run("put /o/a/1 x");
    run("put /o/b/1 x");
    run("quota set /o/*/ --keys=5");

    assertThat(shell.follow(shell.type("quota list --limit=1"), "quota list"))
        .contains("/o/a/", "/o/b/");
    assertThat(shell.follow(shell.type("quota delete --client=x"), "quota list")).contains("/o/*/");
    assertThat(shell.follow(shell.type("quota set --client=x --block"), "top")).contains("CLIENT");
    run("quota delete --client=x");
    for (String incomplete : List.of("quota set /o/", "quota set --client=x")) {
      assertThat(
              shell.type(
                  Pasted.offered(shell.type(incomplete), "quota set")
                      .substring("keelson ".length())))
          .contains("Quota set");
    }
    run("quota delete --client=billing");
  }

  @Test
  void jsonHasTheExactPrefix() {
    client.kv().put("/j/a\\\n\u009b/1", "v");
    var binary = PutRequest.newBuilder().setKey(ByteString.fromHex("2f6a2fff2f31")).build();
    var _ = client.raw().change(KVGrpc.getPutMethod(), binary).join();

    assertThat(run("quota set /j/*/ --keys=5 -w json"))
        .contains("\"prefix\":\"/j/a\\\\\\n\\u009b/\"", "\"prefix_base64\":\"L2ov/y8=\"");
  }

  @Test
  void setPointsOutAMissingSlash() {
    run("put /s/ab/1 x");

    assertThat(run("quota set /s/a --keys=5")).contains("also covers", "/s/a2/");
    assertThat(run("quota set s/ --keys=5")).contains("does not start with a slash");
    assertThat(run("quota set /s/new/ --keys=5")).doesNotContain("Note");
  }

  @Test
  void setNamesTheLimitsThatItRemoves() {
    run("quota set /r/ --keys=5 --bytes=1MB --read-rate=1MB");

    assertThat(run("quota set /r/ --keys=6 --write-rate=5"))
        .contains("no longer has --bytes=1000000 --read-rate=1000000.");
    assertThat(run("quota set /r/ --keys=7 --write-rate=6")).doesNotContain("Note");
  }

  @Test
  void deleteOfAnUnknownPatternNamesTheNearest() {
    assertThat(attempt("quota delete /d").said()).endsWith("no quota has the pattern \"/d\"\n");
    run("quota set /d/ --keys=5");
    run("quota set /other/ --keys=5");

    var run = attempt("quota delete /d");

    assertThat(run.exitCode()).isEqualTo(CtlException.FAILED);
    assertThat(run.said()).contains("the most similar pattern is '/d/'");
  }

  @Test
  void setWaitsUntilMoreKeysThanOneStepAreCounted() {
    for (int batch = 0; batch < 101; batch++) {
      var txn = TxnRequest.newBuilder();
      for (int i = 0; i < 100; i++) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(ByteString.copyFromUtf8("/many/" + batch + "-" + i));
      }
      var _ = client.raw().change(KVGrpc.getTxnMethod(), txn.build()).join();
    }

    assertThat(run("quota set /many/ --keys=10k")).contains("10100 of 10000", "101% full");
    assertThat(attempt("put /many/more x").exitCode()).isEqualTo(CtlException.FAILED);
  }

  @Test
  void javaClientSetsListsAndDeletes() {
    var quota = Quota.of("/java/").withMaxKeys(1).withMaxBytes(100).withWritesPerSecond(1000);
    client.quotas().set(quota);
    client.kv().put("/java/1", "v");

    assertThatThrownBy(() -> client.kv().put("/java/2", "v"))
        .isInstanceOf(QuotaExceededException.class);
    assertThat(client.quotas().list())
        .containsExactly(
            new QuotaUsage(
                quota,
                false,
                List.of(new QuotaUsage.Prefix(dev.keelson.client.Bytes.of("/java/"), 1, 8))));

    client.quotas().set(quota.withWarnOnly(true));
    client.kv().put("/java/2", "v");
    client.quotas().delete("/java/");
    assertThatThrownBy(() -> client.quotas().delete("/java/"))
        .isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> client.quotas().set(Quota.of("/java/")))
        .hasMessageContaining("at least one limit");
  }

  @ParameterizedTest
  @CsvSource({
    "quota set /a*/ --keys=1, /registry/*/",
    "quota set /a/ --bytes=lots, 1GiB",
    "quota set /a/ --warn-only, --bytes=1GiB",
    "quota set /a/ /b/ --keys=1, quote it",
    "quota delete /a/**/, /tenant-a/"
  })
  void invalidInputIsRejectedWithAnExample(String line, String example) {
    var run = attempt(line);

    assertThat(run.exitCode()).isNotZero();
    assertThat(run.said()).contains(example);
  }

  @Test
  void onlyRootManagesQuotas() {
    run("user add root:secret");
    run("user add alice:secret");
    run("user grant-role root root");
    run("quota set /auth/ --keys=1");
    run("auth enable");
    try {
      for (String line :
          List.of("quota set /auth/ --keys=2", "quota list", "quota delete /auth/")) {
        assertThat(attempt(line + " --user=alice:secret").said())
            .contains("permission denied", "role root");
        run(line + " --user=root:secret");
      }
    } finally {
      run("auth disable --user=root:secret");
    }
  }
}
