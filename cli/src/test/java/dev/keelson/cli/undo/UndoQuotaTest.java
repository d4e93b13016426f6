package dev.keelson.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Run;
import dev.keelson.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An undo that fits its quotas succeeds, and any other is refused before its first write. */
@Tag("full")
class UndoQuotaTest {
  @TempDir private Path directory;
  private TestStore store;

  @BeforeEach
  void start() {
    var builder =
        EmbeddedCluster.builder().flag("quota-backend-bytes", "1000000").flag("bcrypt-cost", "4");
    store = new TestStore(builder, directory);
  }

  @AfterEach
  void stop() {
    store.close();
  }

  private long fill(String prefix, int keys, int valueBytes) {
    String value = "v".repeat(valueBytes);
    return store.write(
        IntStream.range(0, keys).mapToObj(key -> TestStore.putOf(prefix + key, value, 0)).toList());
  }

  private void run(String... lines) {
    for (String line : lines) {
      assertThat(store.run(line).exitCode()).as(line).isZero();
    }
  }

  private void assertRefused(String undo, String reason) {
    var before = store.range("/");
    for (String mode : List.of(" --dry-run", " --yes")) {
      Run run = store.run(undo + mode);
      assertThat(run.said()).contains(reason, "Nothing was changed");
      assertThat(run.exitCode()).isOne();
    }
    assertThat(store.range("/")).isEqualTo(before);
  }

  @Test
  void tenantReplacesKeysInANearlyFullPrefix() {
    long to = fill("/t/old/", 50, 1);
    var wanted = store.values("/t/");
    store.delete("/t/");
    fill("/t/new/", 50, 1);
    run(
        "quota set /t/ --keys=60",
        "user add root:pw",
        "user grant-role root root",
        "user add app:pw",
        "role add app",
        "role grant-permission app readwrite /t/ --prefix",
        "user grant-role app app",
        "auth enable");

    Run run = store.run("undo /t/ --prune --yes --batch-size=8 --user=app:pw --to=" + to);

    assertThat(run.said())
        .contains("quotas by prefix were not checked", "Done: 50 keys restored, 50 deleted.");
    run("auth disable --user=root:pw");
    assertThat(store.values("/t/")).isEqualTo(wanted);
  }

  @Test
  void keyThatIsSkippedInARejectedTransactionIsCountedOnce() {
    long to = fill("/t/old/", 4, 1);
    store.delete("/t/");
    fill("/t/new/", 4, 1);
    run("quota set /t/ --keys=6");
    var tuning =
        store.tuning(
            1 << 20,
            real ->
                request -> {
                  if (store.values("/t/old/").isEmpty()) {
                    store.put("/t/old/2", "v");
                    store.delete("/t/old/2");
                  }
                  return real.send(request);
                });

    Run run = store.undo("undo /t/ --prune --yes --batch-size=2 --to=" + to, tuning);

    assertThat(run.said()).contains("Done: 3 keys restored, 4 deleted, 1 SKIPPED.");
  }

  @Test
  void valuesShrinkBeforeOthersGrow() {
    fill("/t/a", 4, 1_000);
    long to = fill("/t/b", 4, 1);
    var wanted = store.values("/t/");
    fill("/t/a", 4, 1);
    fill("/t/b", 4, 1_000);
    run("quota set /t/ --bytes=4100", "undo /t/ --yes --batch-size=2 --to=" + to);

    assertThat(store.values("/t/")).isEqualTo(wanted);
  }

  @Test
  void resultAboveAPrefixQuotaIsRefused() {
    fill("/t/a/", 5, 95);
    String undo = "undo " + store.delete("/t/") + " --batch-size=2";

    run("quota set /t/*/ --keys=4");
    assertRefused(undo, "prefix \"/t/a/\" would use 5 of 4 keys (rule \"/t/*/\")");
    run("quota set /t/*/ --bytes=504");
    assertRefused(undo, "would use 505 of 504 bytes");
    run("quota set /t/*/ --bytes=504 --warn-only", undo + " --dry-run");
    run("quota set /t/*/ --bytes=505", undo + " --yes");
  }

  @Test
  void alarmAfterPlanningIsDisarmedAsOffered() {
    fill("/t/", 2, 1);
    String undo = "undo " + store.delete("/t/") + " --yes";
    var tuning =
        store.tuning(
            1 << 20,
            real ->
                request -> {
                  assertThat(store.run("put /full " + "v".repeat(1_100_000)).exitCode()).isOne();
                  return real.send(request);
                });
    String said = store.undo(undo, tuning).said();
    var shell = new Pasted(directory, store.environment(), "");

    assertThat(shell.follow(said, "alarm disarm")).contains("NOSPACE");
    shell.succeed(Pasted.offered(said, "undo") + " --yes");

    assertThat(store.values("/t/")).hasSize(2);
  }

  @Test
  void undoDoesNotRaiseTheStorageAlarm() {
    fill("/small/", 2, 100_000);
    fill("/large/", 5, 100_000);
    long deleted = store.delete("/");

    assertRefused("undo " + deleted + " --prefix=/large/ --batch-size=1", "storage quota");
    run("undo " + deleted + " --prefix=/small/ --yes");
    assertThat(store.run("alarm list").said()).isEmpty();

    assertThat(store.run("put /full " + "v".repeat(200_000)).exitCode()).isOne();
    assertRefused("undo " + deleted + " --prefix=/large/0", "NOSPACE alarm");
    String refusal = store.shell().type("undo " + deleted + " --prefix=/large/0 --dry-run");
    assertThat(store.shell().follow(refusal, "alarm disarm")).contains("NOSPACE");
  }
}
