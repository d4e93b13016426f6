package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.model.StoreImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Status, verify and restore on backup locations that the released build 34c18d46 wrote.
 *
 * <ul>
 *   <li>{@code two-backups}: revision n puts key kNN. There are backups at revisions 1 and 21, and
 *       parts that end at revisions 6, 11, 21, 24, 27 and 30.
 *   <li>{@code compacted}: revisions 2 to 14 put the keys a to m. Lease 100 was granted at revision
 *       4 but saved only with revision 9, a role added at 7, and authentication enabled at 13. A
 *       compaction cut off revisions 10 and 11.
 *   <li>{@code empty-cluster}: the same member afterwards, started without its data.
 * </ul>
 */
@Tag("full")
@Tag("safety")
@Timeout(300)
class ReleasedBackupsTest {
  private static final Path ARCHIVE =
      Path.of("src/test/resources/dev/keelson/cli/ctl/released-backups.zip");
  private static final String FIRST_BACKUP = "keelson-20261226T091640Z-1-35f4dc34.db";
  private static final String NEWEST_BACKUP = "keelson-20261226T091740Z-21-35f4dc34.db";
  private static final String MIDDLE_CHANGES = "changes-35f4dc34-1-2-6932c31f8fad34a9";
  private static final String NEWEST_CHANGES = "changes-35f4dc34-21-3-6932c31f8fad34a9";

  @TempDir private Path folder;
  private Path location = Path.of("");
  private int restores;

  @BeforeEach
  void unpack() throws IOException {
    Archives.unpack(ARCHIVE, folder);
    location = folder.resolve("two-backups");
  }

  private Run snapshot(String verb, Path source, String... flags) {
    var words = new ArrayList<>(List.of("snapshot", verb, source.toString()));
    words.addAll(List.of(flags));
    if (verb.equals("restore")) {
      words.add("--data-dir=" + folder.resolve("m" + ++restores));
    }
    return Run.of(words, "", Map.of());
  }

  /** The first and last revision of each row of the status. */
  private List<String> ranges() {
    return snapshot("status", location)
        .said()
        .lines()
        .filter(line -> !line.startsWith("Warning: "))
        .map(line -> line.split(", ", -1))
        .map(cells -> cells[0] + "-" + cells[1])
        .toList();
  }

  private void assertRefused(String reason, String... flags) {
    var run = snapshot("restore", location, flags);
    assertThat(run.exitCode()).as(run.said()).isEqualTo(1);
    assertThat(run.said()).contains(reason);
    assertThat(folder.resolve("m" + restores)).doesNotExist();
  }

  /** Restores and starts a member, and returns what it holds. */
  private StoreImage served(String expectedOutput, String... flags)
      throws ConfigException, StartException, IOException {
    try (var member = new ModelMember(folder.resolve("m" + ++restores))) {
      var run = member.restore(location, flags);
      assertThat(run.exitCode()).as(run.said()).isZero();
      assertThat(run.said()).contains(expectedOutput);
      return member.start().image();
    }
  }

  private static List<String> keys(StoreImage image) {
    return image.changes().stream().map(c -> c.keyValue().getKey().toStringUtf8()).toList();
  }

  private static List<String> keysUpTo(int revision) {
    return IntStream.rangeClosed(2, revision).mapToObj("k%02d"::formatted).toList();
  }

  private void flipBit(String name, double position) throws IOException {
    byte[] bytes = Files.readAllBytes(location.resolve(name));
    bytes[(int) (bytes.length * position)] ^= 1;
    Files.write(location.resolve(name), bytes);
  }

  @Test
  void anIntactLocationRestoresEveryRevision() throws Exception {
    assertThat(ranges()).containsExactly("1-30");
    assertThat(keys(served("restored revision 9 ", "--revision=9"))).isEqualTo(keysUpTo(9));
    assertThat(keys(served("restored revision 30 "))).isEqualTo(keysUpTo(30));
  }

  @Test
  void verifyAcceptsIntactFiles() {
    var run = snapshot("verify", location);

    assertThat(run.exitCode()).isZero();
    assertThat(run.said()).contains("revisions 1 to 30 can be restored").endsWith(": OK\n");
    assertThat(snapshot("verify", location, "-w=json").said())
        .startsWith("{\"ok\":true,\"restorable\":[{\"firstRevision\":1,\"lastRevision\":30,")
        .endsWith("\"problems\":[]}\n");
    assertThat(snapshot("verify", location.resolve(FIRST_BACKUP)).exitCode()).isZero();
    assertThat(snapshot("verify", location.resolve(NEWEST_CHANGES)).exitCode()).isZero();
    assertThat(snapshot("verify", folder.resolve("compacted")).exitCode()).isZero();
  }

  @Test
  void verifyRejectsBrokenFilesAndLocationsWithoutBackups() throws IOException {
    Path cut = location.resolve(FIRST_BACKUP);
    Files.write(cut, Arrays.copyOf(Files.readAllBytes(cut), 8_192));
    flipBit(NEWEST_BACKUP, 0.5);
    flipBit(NEWEST_CHANGES, 0.95);

    for (Path broken :
        List.of(cut, location.resolve(NEWEST_BACKUP), location.resolve(NEWEST_CHANGES), folder)) {
      var run = snapshot("verify", broken, "-w=json");
      assertThat(run.exitCode()).as(run.said()).isEqualTo(1);
      assertThat(run.said()).startsWith("{\"ok\":false,").contains("\"severity\":\"error\"");
    }
    assertThat(snapshot("verify", folder.resolve("none")).exitCode()).isEqualTo(1);
    assertRefused("lacks a usable backup");
  }

  @Test
  void aRevisionBetweenBackupsNeedsItsChanges() throws IOException {
    try (var files = Files.newDirectoryStream(location, "changes-*")) {
      for (Path file : files) {
        Files.delete(file);
      }
    }

    assertRefused("lacks the changes from revision 2 to 21", "--revision=11");
    assertRefused("lacks the changes from revision 2 to 21", "--time=2026-12-26T09:17:10Z");
    assertThat(ranges()).containsExactly("21-21", "1-1");
    assertThat(snapshot("verify", location).exitCode()).isEqualTo(1);
  }

  @Test
  void theLastRevisionBeforeAGapIsRestored() throws Exception {
    flipBit(MIDDLE_CHANGES, 0.4);

    assertThat(ranges()).containsExactly("21-30", "1-6");
    assertThat(snapshot("status", location).said()).contains(MIDDLE_CHANGES + " is corrupt");
    assertRefused("lacks the changes from revision 7 to 11: " + MIDDLE_CHANGES, "--revision=7");
    assertThat(keys(served("restored revision 6 ", "--revision=6"))).isEqualTo(keysUpTo(6));
  }

  @Test
  void theNewestStateIsRefusedIfWholePartsFollowTheDamage() throws IOException {
    flipBit(NEWEST_CHANGES, 0.5);

    assertRefused("lacks the changes from revision 25 to 27");
    assertThat(ranges()).containsExactly("1-24");
  }

  @Test
  void aTruncatedEndIsReported() throws IOException {
    Path file = location.resolve(NEWEST_CHANGES);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));

    assertThat(snapshot("restore", location).said())
        .startsWith("Warning: " + NEWEST_CHANGES + " is truncated")
        .contains("restored revision 27 ");
  }

  @Test
  void aCorruptBackupIsReplacedByTheOneBefore() throws Exception {
    flipBit(NEWEST_BACKUP, 0.5);

    assertThat(keys(served("Warning: " + FIRST_BACKUP + " is the older backup")))
        .isEqualTo(keysUpTo(30));
    assertThat(ranges()).containsExactly("1-30");
    assertThat(snapshot("status", location).said()).contains(NEWEST_BACKUP + " is corrupt");
    assertThat(snapshot("verify", location).exitCode()).isEqualTo(1);
  }

  @Test
  void aGapAfterACompactionIsNotAnotherHistory() throws Exception {
    location = folder.resolve("compacted");

    var image = served("restored revision 14 ");

    assertThat(String.join("", keys(image))).isEqualTo("abcdefghijklm");
    assertThat(image.settings().leases()).isEqualTo(Map.of(100L, 3_600L));
    assertThat(image.settings().auth().enabled()).isTrue();
    assertThat(image.settings().auth().roles()).containsOnlyKeys("reader");
    assertRefused("revision 10 is not in", "--revision=10");
  }

  @Test
  void changesWhoseBackupIsMissingAreNotPassedOver() throws IOException {
    location = folder.resolve("compacted");
    Files.delete(location.resolve("keelson-20261226T091530Z-12-213b59cf.db"));

    assertRefused("lacks a usable backup for the changes after revision 12");
  }

  @Test
  void aRevisionWithUnknownRolesNeedsConsent() throws Exception {
    location = folder.resolve("compacted");

    assertRefused(
        "lacks the authentication settings and leases as they were at revision 8", "--revision=8");
    assertThat(ranges()).containsExactly("12-14", "9-9", "1-6");
    var stale =
        served("restoring their state at revision 6", "--revision=8", "--allow-stale-state");
    assertThat(String.join("", keys(stale))).isEqualTo("abcdefg");
    var leased = served("lacks the leases as they were at revision 5", "--revision=5");
    assertThat(leased.settings().leases()).isEqualTo(Map.of(100L, 3_600L));
  }

  @Test
  void severalHistoriesAreListedAndNoneIsChosen() throws IOException {
    location = folder.resolve("compacted");
    try (var files = Files.newDirectoryStream(folder.resolve("empty-cluster"))) {
      for (Path file : files) {
        Files.copy(file, location.resolve(String.valueOf(file.getFileName())));
      }
    }

    assertRefused("holds 2 different timelines; select one with --timeline=ID");
    assertRefused("\n  075014dd: revisions 1 to 14, ", "--revision=2");
    assertRefused("\n  429a40a6: revisions 1 to 2, ", "--history=unknown");
    assertThat(snapshot("restore", location, "--history=075014dd").said())
        .startsWith("restored revision 14 ");
    assertThat(snapshot("restore", location, "--timeline=429a40a6").said())
        .startsWith("restored revision 2 ");
    assertThat(snapshot("status", location, "-w=table").said()).contains("TIMELINE", "429a40a6");
    assertThat(snapshot("verify", location).said())
        .contains("timeline 429a40a6: revisions 1 to 2 ", "there are different timelines");
  }

  @Test
  void theFoldersOfTheReleasedChartAreTimelinesOfTheLocation() throws IOException {
    Files.move(folder.resolve("compacted"), location.resolve("restore-1"));

    assertRefused("holds 2 different timelines");
    assertThat(snapshot("status", location).said())
        .contains("Timelines:", "  075014dd: revisions 1 to 14, ", "in restore-1)");
    assertThat(snapshot("restore", location, "--timeline=075014dd").said())
        .startsWith("restored revision 14 ");
    assertThat(snapshot("restore", location, "--timeline=35f4dc34").said())
        .startsWith("restored revision 30 ");
  }
}
