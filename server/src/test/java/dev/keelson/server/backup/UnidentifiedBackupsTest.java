package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.PartHead;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only change files record a timeline. If they are unreadable, nothing may guess it. */
class UnidentifiedBackupsTest {
  private final ManualClock clock = new ManualClock(1);
  private final Path directory;
  private final Path scratch;
  private final BackupDirectory place;

  UnidentifiedBackupsTest(@TempDir Path directory, @TempDir Path scratch) {
    this.directory = directory;
    this.scratch = scratch;
    this.place = new BackupDirectory(new PosixDisk(), directory);
  }

  @Test
  void restoreRefusesUntilTheWriterHasIdentifiedItsBackups() throws IOException {
    saveOriginal();
    var copy = start("copy", 9);
    var before = timelines();
    assertThat(before).hasSize(2);

    corruptHeaders(copy.backups().stream());
    assertThat(timelines()).hasSize(2);
    assertThatThrownBy(() -> newestRevision(before.getFirst()))
        .hasMessageContainingAll("up to revision 10", "--revision=7", "--timeline=ID");
    try (var store = open(before.getFirst(), new Wanted.AtRevision(7))) {
      assertThat(store.revision()).isEqualTo(7);
    }

    reopen(copy);
    assertThat(timelines()).isEqualTo(before);
    assertThat(newestRevision(before.getFirst())).isEqualTo(7);
    assertThat(newestRevision(before.getLast())).isEqualTo(11);
  }

  @Test
  void readErrorDoesNotJoinTwoTimelines() throws IOException {
    saveOriginal();
    String stream = start("copy", 9).backups().stream();
    var failing =
        (BackupPlace)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BackupPlace.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("read")
                      && Arrays.toString(arguments).contains(stream)) {
                    throw new IOException("Input/output error");
                  }
                  return method.invoke(place, arguments);
                });

    assertThat(Timelines.read(failing, _ -> {}).all()).hasSize(2);
    var request =
        new SavedStore.Request(new Wanted.Newest(), Optional.of(timelines().getFirst()), false);
    assertThatThrownBy(() -> SavedStore.open(failing, request, place))
        .hasMessageContaining("Input/output error");
  }

  @Test
  void restoreWarnsOfLaterBackupsWithoutChangeFiles() throws IOException {
    saveOriginal();
    for (Path file : changeFiles(start("copy", 9).backups().stream())) {
      Files.delete(file);
    }

    try (var store = openNewest(timelines().getFirst())) {
      assertThat(store.warnings()).singleElement().asString().contains("up to revision 10");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writerKeepsOneTimelineAfterACompaction(boolean hasOlderStream) throws IOException {
    var member = start("value", 1);
    if (hasOlderStream) {
      String first = member.backups().stream();
      writeAndCompact(member, false);
      member.runAfter(1);
      assertThat(member.backups().stream()).isNotEqualTo(first);
    }
    writeAndCompact(member, true);
    var before = timelines();

    corruptHeaders(member.backups().stream());
    reopen(member);

    assertThat(timelines()).hasSize(1).isEqualTo(before);
    assertThat(newestRevision(before.getFirst())).isEqualTo(member.store.revision());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void memberWithoutTheKeyWritesNoPlainBackups(boolean ownFilesAreCorrupt) throws IOException {
    var plain = start("value", 1);
    var key = AgeKey.generate(scratch.resolve("key")).recipients();
    var location = new BackupLocation.Directory(directory);
    var encrypting =
        new BackupMember(12, clock, new ServerConfig.Backup(location, 3_600, 3, 0, key));
    encrypting.put("key", "value");
    encrypting.runAfter(1);
    corruptHeaders(encrypting.backups().stream());
    if (ownFilesAreCorrupt) {
      corruptHeaders(plain.backups().stream());
    }
    var files = plain.files("");

    reopen(plain);

    assertThat(plain.files("")).isEqualTo(files);
    assertThat(plain.backups().failures()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void diskCopyTakesNeitherTheStreamNorTheTimeline(boolean headsAreIntact) throws IOException {
    var site = new OperatorModel(1, scratch, _ -> new BackupDirectory(new PosixDisk(), directory));
    try (var original = OperatedCluster.bootstrap(site);
        var copy = original.copied(0, OptionalLong.empty())) {
      var first = writeAndSave(original, 5);
      if (headsAreIntact) {
        for (Path file : changeFiles(first.stream())) {
          byte[] content = Files.readAllBytes(file);
          Files.write(file, Arrays.copyOf(content, content.length - 1));
        }
      } else {
        corruptHeaders(first.stream());
      }

      var second = writeAndSave(copy, 30);

      assertThat(second.stream()).isNotEmpty().isNotEqualTo(first.stream());
      assertThat(second.status().timeline().getId())
          .isNotEqualTo(first.status().timeline().getId());
    }
  }

  /** Release 0.1.0 can leave such a stream on a full disk. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void streamWithEmptyFilesDoesNotSplitTheHistoryOfAnEarlierRelease(int empty) throws IOException {
    var member = start("value", 1);
    var streams = new ArrayList<>(List.of(member.backups().stream()));
    for (int i = 0; i < 2; i++) {
      writeAndCompact(member, false);
      member.runAfter(1);
      streams.add(member.backups().stream());
    }
    for (ChangesFile file : ChangesFile.list(place)) {
      var head =
          PartHead.newBuilder().setRevision(file.after()).setBeforeEpochSeconds(member.now());
      byte[] part = Parts.encode(head.build(), PartContent.getDefaultInstance(), Recipients.NONE);
      Files.write(
          directory.resolve(file.name()),
          file.stream().equals(streams.get(empty)) ? new byte[0] : part);
    }

    assertThat(streams).doesNotHaveDuplicates();
    assertThat(timelines()).containsExactly(streams.getFirst());
  }

  @Test
  void upgradedClusterDoesNotAdoptTheBackupsOfItsDiskCopy() throws IOException {
    saveOriginal();
    String copy = ChangesFile.list(place).getFirst().stream();
    String upgraded = start("upgraded", 9).backups().stream();
    // After an upgrade from 0.1.0, the timeline has the ID of the stream.
    var head = PartHead.newBuilder().setRevision(10).setBeforeEpochSeconds(1);
    head.getTimelineBuilder().setId(upgraded);
    for (Path file : changeFiles(upgraded)) {
      Files.write(
          file, Parts.encode(head.build(), PartContent.getDefaultInstance(), Recipients.NONE));
    }

    corruptHeaders(copy);

    assertThat(timelines()).containsExactly(copy, upgraded);
  }

  private static Backups writeAndSave(OperatedCluster cluster, int writes) {
    for (int i = 0; i < writes; i++) {
      cluster.write();
    }
    cluster.leader().save();
    return cluster.leader().backups;
  }

  /** Ends at revision 7, with a saved change that a copy does not have. */
  private void saveOriginal() {
    var member = start("original", 5);
    member.put("key", "original");
    member.runAfter(1);
  }

  /** All of these members have the same disk ID, as copies of a disk do. */
  private BackupMember start(String value, int writes) {
    var member = new BackupMember(11, directory, clock);
    for (int i = 0; i < writes; i++) {
      member.put("key", value);
    }
    member.runAfter(1);
    return member;
  }

  private static void writeAndCompact(BackupMember member, boolean savesFirst) {
    for (int i = 0; i < 3; i++) {
      member.put("key", "value");
    }
    if (savesFirst) {
      member.runAfter(1);
    }
    member.compact(member.store.revision());
    while (member.store.compactor().step()) {}
    member.commit();
  }

  private static void reopen(BackupMember member) {
    member.leadsInTerm++;
    member.put("key", "later");
    member.runAfter(60);
  }

  private List<Path> changeFiles(String stream) throws IOException {
    return place.list(ChangesFile.PREFIX + stream).stream()
        .map(file -> directory.resolve(file.name()))
        .toList();
  }

  private void corruptHeaders(String stream) throws IOException {
    for (Path file : changeFiles(stream)) {
      byte[] content = Files.readAllBytes(file);
      content[0] ^= 1;
      Files.write(file, content);
    }
  }

  private List<String> timelines() throws IOException {
    return SavedTimeline.list(place).stream().map(SavedTimeline::id).toList();
  }

  private SavedStore openNewest(String timeline) throws IOException {
    return open(timeline, new Wanted.Newest());
  }

  private SavedStore open(String timeline, Wanted wanted) throws IOException {
    var request = new SavedStore.Request(wanted, Optional.of(timeline), false);
    return SavedStore.open(place, request, new BackupDirectory(new PosixDisk(), scratch));
  }

  private long newestRevision(String timeline) throws IOException {
    try (var store = openNewest(timeline)) {
      return store.revision();
    }
  }
}
