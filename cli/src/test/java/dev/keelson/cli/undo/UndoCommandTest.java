package dev.keelson.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Run;
import dev.keelson.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages of {@code undo}, on a member with low request limits and no backups. */
@Tag("full")
class UndoCommandTest {
  @TempDir private static Path directory;
  private static TestStore store;

  @BeforeAll
  static void start() {
    var builder =
        EmbeddedCluster.builder().flag("max-txn-ops", "12").flag("max-request-bytes", "10000");
    store = new TestStore(builder, directory);
  }

  @AfterAll
  static void stop() {
    store.close();
  }

  private static void fill(String prefix, int keys, String value) {
    IntStream.range(0, keys).forEach(key -> store.put(prefix + key, value));
  }

  @Test
  void planNamesEveryKeyAndNoValue() {
    long lease = store.grant();
    store.write(List.of(TestStore.putOf("/plan/leased", "secret", lease)));
    store.put("/plan/\u001b[2J", "secret");
    store.put("/plan/changed", "secret");
    store.put("/plan/same", "secret");
    long to = store.put("/plan/again", "secret");
    store.delete("/plan/\u001b");
    store.delete("/plan/again");
    store.revoke(lease);
    store.put("/plan/again", "secret too");
    store.put("/plan/changed", "secret too");
    long last = store.put("/plan/new", "secret too");
    var before = store.range("/plan/");

    Run run = store.run("undo /plan/ --dry-run --to=" + to);

    assertThat(run.said())
        .startsWith("Return /plan/ to revision " + to + " (")
        .doesNotContain("secret")
        .endsWith(
            """

            Restore 1 key:
              /plan/\\x1b[2J

            OVERWRITE the current value of 2 keys:
              /plan/again  (deleted, then created at revision %d)
              /plan/changed  (changed at revision %d)

            Keep 1 key that did not exist before (add --prune to delete):
              /plan/new  (created at revision %d)

            Skip 1 key whose lease has expired or was revoked:
              /plan/leased  (lease %016x)

            Already in the earlier state: 1 key.
            This changes 3 keys in one atomic transaction.
            Dry run: nothing was changed. To apply this plan: keelson undo /plan/ \
            --to=%d --keep-after=%d
            """
                .formatted(last - 2, last - 1, last, lease, to, last));
    assertThat(run.exitCode()).isEqualTo(UndoCommand.SKIPPED);
    assertThat(store.range("/plan/")).isEqualTo(before);
  }

  @Test
  void offeredCommandsShowAndOverwriteASkippedKey() {
    store.put("/hint/old", "1");
    long revision =
        store.write(
            List.of(TestStore.putOf("/hint/old", "2", 0), TestStore.putOf("/hint/new", "2", 0)));
    store.put("/hint/old", "newer");
    store.put("/hint/new", "newer");
    var shell = store.shell();

    String said = shell.type("undo " + revision + " --yes");

    for (String key : List.of("/hint/old", "/hint/new")) {
      assertThat(shell.follow(said.replace("KEY", key), "history")).contains("newer");
      shell.succeed(Pasted.offered(said.replace("KEY", key), "undo") + " --yes");
    }
    assertThat(store.values("/hint/")).isEqualTo(Map.of("/hint/old", "1"));
    assertThat(shell.follow(shell.type("undo"), "log")).contains("/hint/new");
  }

  @Test
  void noCommandIsOfferedThatWouldReadASkippedKeyAsAPattern() {
    for (String key : List.of("/pattern/", "/pattern/*")) {
      long revision = store.write(List.of(TestStore.putOf(key, "1", 0)));
      store.put(key, "newer");

      assertThat(store.shell().type("undo " + revision + " --yes"))
          .contains("use put or del")
          .doesNotContain("--prune");
    }
  }

  @Test
  void offeredCommandsChangeKeysOfALiveLease() {
    long lease = store.grant();
    store.write(List.of(TestStore.putOf("/leased/a", "old", lease)));
    long revision = store.write(List.of(TestStore.putOf("/leased/a", "bad", lease)));
    store.write(List.of(TestStore.putOf("/leased/a", "newer", lease)));
    var shell = store.shell();
    String conflict = shell.type("undo " + revision + " --yes");

    String overwrite = Pasted.offered(conflict, "undo").replace("KEY", "/leased/a");
    String plan = shell.succeed(overwrite + " --dry-run");
    String done = shell.succeed(Pasted.offered(plan, "undo") + " --yes");
    assertThat(store.values("/leased/")).containsValue("old");
    shell.succeed(Pasted.offered(done, "undo") + " --yes");
    assertThat(store.values("/leased/")).containsValue("newer");
  }

  @Test
  void offeredCommandsApplyAndRevertAPlanWithAnAwkwardPattern() {
    long to = store.put("-it's\n/a", "old");
    store.put("-it's\n/a", "new");
    var shell = store.shell();

    String said =
        shell.run("keelson undo --dry-run --to=" + to + shell.flags() + " -- \"-it's\n/\"").said();

    said = shell.succeed(Pasted.offered(said, "undo").replace(" -- ", " --yes -- "));
    assertThat(store.values("-it's")).containsValue("old");
    shell.succeed(Pasted.offered(said, "undo") + " --yes");
    assertThat(store.values("-it's")).containsValue("new");
  }

  @Test
  void printedCommandUndoesTheUndo() {
    fill("/twice/", 3, "v");
    long deleted = store.delete("/twice/");

    Run run = store.run("undo " + deleted + " --yes");

    assertThat(run.exitCode()).isZero();
    assertThat(run.said())
        .endsWith(
            "Done: 3 keys restored.\nTo undo this undo: keelson undo " + (deleted + 1) + "\n");
    assertThat(store.values("/twice/")).hasSize(3);
    assertThat(store.run("undo " + deleted + " --yes").said()).endsWith("Nothing to write.\n");
    assertThat(store.run("undo " + (deleted + 1) + " --yes").exitCode()).isZero();
    assertThat(store.values("/twice/")).isEmpty();
  }

  @Test
  void timeSelectsTheRevisionAndNamesTheZone() {
    long revision = store.put("/time/a", "v");

    assertThat(store.run("undo /time/ --dry-run --to=" + Instant.now().plusSeconds(50)).said())
        .startsWith("Return /time/ to 2")
        .contains(" UTC (revision " + revision + ")");
    assertThat(store.run("undo " + (revision + 1) + " --yes").said())
        .contains("does not exist: the cluster is at revision " + revision);
  }

  @Test
  void keyThatChangedTwiceInOneRevisionGetsItsEarlierValue() {
    store.put("/nested/a", "old");
    var put = TxnRequest.newBuilder().addSuccess(TestStore.putOf("/nested/a", "new", 0));
    var delete =
        TxnRequest.newBuilder()
            .addSuccess(TestStore.deleteOf(KeySpan.single(TestStore.bytes("/nested/a"))));
    long revision =
        store.write(
            List.of(
                RequestOp.newBuilder().setRequestTxn(put).build(),
                RequestOp.newBuilder().setRequestTxn(delete).build()));

    assertThat(store.run("undo " + revision + " --yes").exitCode()).isZero();
    assertThat(store.values("/nested/")).isEqualTo(Map.of("/nested/a", "old"));
  }

  @Test
  void atomicPlanIsNotSplitWithoutConsent() {
    fill("/many/", 300, "v");
    long deleted = store.delete("/many/");

    Run refused = store.run("undo " + deleted + " --yes");

    assertThat(refused.exitCode()).isOne();
    assertThat(refused.said()).contains("--max-txn-ops", "Add --batch-size=150");
    assertThat(store.values("/many/")).isEmpty();

    Run run = store.run("undo " + deleted + " --yes --batch-size=150");

    assertThat(run.said()).contains("NOT atomic", "150 of 300 keys (50%)", "300 keys restored.");
    assertThat(store.values("/many/")).hasSize(300);
  }

  @Test
  void keyThatIsTooLargeWithItsGuardIsListed() {
    String key = "/large/" + "k".repeat(3_000);
    store.put(key, "v".repeat(6_000));
    fill("/large/", 3, "v".repeat(4_000));
    long deleted = store.delete("/large/");

    Run run = store.run("undo " + deleted + " --yes --batch-size=3");

    assertThat(run.exitCode()).isEqualTo(UndoCommand.SKIPPED);
    assertThat(run.said()).contains("Skip 1 key above the members' --max-request-bytes:\n  " + key);
    assertThat(store.values("/large/")).hasSize(3);
  }

  @Test
  void outageEndsWithTheCommandThatResumes() {
    fill("/outage/", 4, "v");
    long deleted = store.delete("/outage/");
    var sent = new AtomicInteger();
    var space = new SortedSpool.Space(directory, 1 << 20);
    UnaryOperator<PlanWriter.Sender> failing =
        real ->
            request -> {
              if (sent.getAndIncrement() > 0) {
                throw TestStore.timeout();
              }
              return real.send(request);
            };

    Run run =
        store.undo(
            "undo " + deleted + " --yes --batch-size=3",
            new UndoCommand.Tuning(space, Duration.ZERO, Duration.ZERO, failing));

    assertThat(run.exitCode()).isOne();
    assertThat(run.said())
        .contains(
            "Stopped: 3 keys restored, 1 not confirmed.",
            "may have been applied",
            "To resume: keelson undo " + deleted + " --batch-size=3\n",
            "Error: the cluster was unavailable");
  }

  @Test
  void missingTemporaryDirectoryIsReportedBeforeAnyWrite() {
    store.put("/spool/a", "v");
    long deleted = store.delete("/spool/");
    var space = new SortedSpool.Space(directory.resolve("missing"), 0);

    Run run =
        store.undo(
            "undo " + deleted + " --yes",
            new UndoCommand.Tuning(space, TestStore.LONG, Duration.ZERO, real -> real));

    assertThat(run.said()).contains("Set TMPDIR");
    assertThat(store.values("/spool/")).isEmpty();
  }

  @Test
  void compactedRevisionNeedsBackups() {
    store.put("/compacted/a", "v");
    long deleted = store.delete("/compacted/");
    store.compact(deleted);

    assertThat(store.run("undo " + deleted + " --yes").said())
        .contains("has compacted revision " + (deleted - 1), "its members write no backups");
    assertThat(store.run("undo " + deleted + " --yes --backups=" + directory).said())
        .contains("is not a directory with backups");
  }

  @Test
  void compactionWithoutBackupsDoesNotStopAnUndoInProgress() {
    fill("/racing/", 2, "v");
    long deleted = store.delete("/racing/");
    UnaryOperator<PlanWriter.Sender> compacting =
        real ->
            request -> {
              var response = real.send(request);
              store.put("/other", "1");
              store.compact(store.put("/other", "2"));
              return response;
            };

    Run run =
        store.undo("undo " + deleted + " --yes --batch-size=1", store.tuning(1 << 20, compacting));

    assertThat(run.said()).contains("Warning: neither the cluster", "Done: 2 keys restored.");
    assertThat(store.values("/racing/")).hasSize(2);
  }

  @Test
  void retryDoesNotRestoreAKeyThatWasDeletedAgain() {
    store.put("/queue/job", "v");
    long deleted = store.delete("/queue/");
    var sent = new AtomicInteger();
    UnaryOperator<PlanWriter.Sender> consumed =
        real ->
            request -> {
              var response = real.send(request);
              if (sent.getAndIncrement() == 0) {
                store.delete("/queue/");
                throw TestStore.timeout();
              }
              return response;
            };

    Run run = store.undo("undo " + deleted + " --yes", store.tuning(1 << 20, consumed));

    assertThat(run.said()).contains("/queue/job  (deleted at revision " + (deleted + 2) + ")");
    assertThat(store.values("/queue/")).isEmpty();
  }

  @Test
  void patternWithoutMatchIsAnError() {
    long revision = store.put("/typo/a", "v");

    Run run = store.run("undo /typo --yes --to=" + revision);

    assertThat(run.exitCode()).isOne();
    assertThat(run.said()).contains("no key matches", "ends with a slash");
  }

  @Test
  void everyPatternAndEveryRevisionMustMatch() {
    long to = store.put("/each/pods/shop/a", "v");
    long deleted = store.delete("/each/");
    store.put("/elsewhere", "v");
    long other = store.put("/elsewhere", "w");

    Run pattern = store.run("undo /each/**/shop/ /each/namespace/shop --yes --to=" + to);
    Run revision = store.run("undo %d %d --prefix=/each/ --yes".formatted(deleted, other));

    assertThat(pattern.said()).contains("no key matches '/each/namespace/shop', now");
    assertThat(revision.said()).contains("no matching key changed at revision " + other);
    assertThat(List.of(pattern.exitCode(), revision.exitCode())).containsOnly(1);
    assertThat(store.values("/each/")).isEmpty();
  }

  @Test
  void resumeAcceptsAPatternWhoseKeysAreAlreadyPruned() {
    long to = store.put("/pruned/old", "v");
    store.put("/pruned/new", "v");
    String resume =
        TestStore.json(
                store.run("undo /pruned/old /pruned/new --prune --dry-run -w json --to=" + to))
            .get("resume_command")
            .getAsString();
    var tuning = store.tuning(1 << 20, real -> real);

    assertThat(store.undo(resume + " --yes", tuning).said()).contains("1 key deleted");
    assertThat(store.undo(resume + " --yes", tuning).said()).endsWith("Nothing to write.\n");
  }

  @Test
  void timeBeforeTheHistoryIsAnError() {
    store.put("/year/a", "v");

    Run run = store.run("undo /year/ --to=2020-12-27 --prune --yes");

    assertThat(run.said()).contains("2020-12-27", "before the first recorded change, at 20");
    assertThat(run.exitCode()).isOne();
    assertThat(store.values("/year/")).hasSize(1);
  }

  @Test
  void locksAreNeitherTakenAwayNorTakenAgainUnlessAsked() {
    long holder = store.grant();
    long earlier = store.grant();
    String held = "/app/lock/%x".formatted(holder);
    String released = "/app/lock/%x".formatted(earlier);
    store.write(List.of(TestStore.putOf("/app/service", "v", earlier)));
    long to = store.write(List.of(TestStore.putOf(released, "", earlier)));
    store.delete("/app/");
    store.write(List.of(TestStore.putOf(held, "", holder)));
    String undo = "undo /app/ --prune --yes --to=" + to;

    Run run = store.run(undo);

    assertThat(run.said())
        .contains(
            "/app/service  (live lease %016x)".formatted(earlier),
            "Skip 2 keys of a live lease",
            "%s  (lease %016x)".formatted(held, holder),
            "keelson undo " + (to + 3) + " --include-leased\n");
    assertThat(run.exitCode()).isEqualTo(UndoCommand.SKIPPED);
    assertThat(store.values("/app/")).containsOnlyKeys("/app/service", held);
    assertThat(store.run(undo + " --include-leased").exitCode()).isZero();
    assertThat(store.values("/app/")).containsOnlyKeys("/app/service", released);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "undo|needs a revision, or patterns and --to",
        "undo 2|needs a terminal",
        "undo /a/ --yes|add --to=TIME",
        "undo 1 --yes|the first change has revision 2",
        "undo 9-5 --yes|write the lower one first",
        "undo 5 --prune --yes|--prune needs --to",
        "undo /a* --to=1 --yes|* must be a whole segment",
        "undo /a/ --to=soon --yes|--to=soon",
        "undo /a/ --to=1 --prefix=/a --yes|--prefix applies to revisions",
        "undo 5 --batch-size=0 --yes|between 1 and 4032"
      })
  void invalidArgumentsAreRefused(String line, String message) {
    Run run = store.run(line);

    assertThat(run.said()).contains(message);
    assertThat(run.exitCode()).isEqualTo(128);
  }
}
