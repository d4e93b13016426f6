package dev.keelson.etcd.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdLogTest {
  @TempDir Path folder;
  private LogFiles files;

  @BeforeEach
  void begin() throws IOException {
    files = new LogFiles(folder);
  }

  private List<String> entries(long after) throws IOException {
    var entries = new ArrayList<String>();
    EtcdLog.open(folder, after).forEach(entry -> entries.add(LogFiles.text(entry)));
    return entries;
  }

  @Test
  void laterEntriesReplaceThoseFromTheirIndexOn() throws IOException {
    files.entry(1, 1, "a");
    files.entry(1, 2, "b");
    files.entry(1, 3, "c");
    files.cut(4);
    files.entry(1, 4, "d");
    files.entry(2, 3, "C");
    files.write(100);

    EtcdLog log = EtcdLog.open(folder, 0);

    assertThat(entries(0)).containsExactly("1:a", "2:b", "3:C");
    assertThat(log.lastIndex()).isEqualTo(3);
    assertThat(log.lastTerm()).isEqualTo(2);
  }

  private void entries(long term, long from, long to) throws IOException {
    for (long index = from; index <= to; index++) {
      files.entry(term, index, "t" + term);
    }
  }

  @Test
  void replacementsThatTheDatabaseHasEndTheReplacedEntries() throws IOException {
    entries(1, 1, 40);
    entries(2, 3, 5);
    files.write(0);

    assertThat(entries(5)).isEmpty();
    assertThat(EtcdLog.open(folder, 5).lastIndex()).isEqualTo(5);
    assertThat(EtcdLog.open(folder, 5).lastTerm()).isEqualTo(2);
  }

  @Test
  void receivedSnapshotReplacesTheEntriesBeyondIt() throws IOException {
    entries(1, 1, 40);
    files.snapshot(2, 20);
    files.commit(20);
    files.write(0);

    assertThat(entries(20)).isEmpty();
    assertThat(EtcdLog.open(folder, 20).lastIndex()).isEqualTo(20);
    assertThat(EtcdLog.open(folder, 20).lastTerm()).isEqualTo(2);
  }

  @Test
  void receivedSnapshotGivesItsTermToADatabaseThatIsAheadOfIt() throws IOException {
    entries(1, 1, 4);
    files.snapshot(3, 20);
    files.commit(20);
    files.write(0);

    assertThat(EtcdLog.open(folder, 22).lastIndex()).isEqualTo(22);
    assertThat(EtcdLog.open(folder, 22).lastTerm()).isEqualTo(3);
  }

  @Test
  void ownSnapshotAndUncommittedSnapshotReplaceNothing() throws IOException {
    entries(1, 1, 4);
    files.commit(3);
    files.snapshot(1, 2);
    files.snapshot(2, 20);
    files.write(0);

    assertThat(entries(2)).containsExactly("3:t1", "4:t1");
    assertThat(EtcdLog.open(folder, 2).snapshotIndex()).isEqualTo(2);
  }

  @Test
  void itBeginsWithTheFileThatIsNeeded() throws IOException {
    files.entry(1, 1, "a");
    files.entry(1, 2, "b");
    files.cut(3);
    files.entry(1, 3, "c");
    files.entry(1, 4, "d");
    files.commit(3);
    files.write(0);
    Path first = folder.resolve("0000000000000000-0000000000000000.wal");
    Files.write(first, new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9});

    assertThat(entries(3)).containsExactly("4:d");
    assertThat(entries(4)).isEmpty();
    assertThat(EtcdLog.open(folder, 4).commit()).isEqualTo(3);
    // The last entry that the database has is read, too: its term may be the newest.
    assertThatThrownBy(() -> entries(2)).isInstanceOf(LogException.class);
  }

  @Test
  void whatACrashLeftOfTheLastRecordIsTheEnd() throws IOException {
    files.entry(1, 1, "a");
    int whole = files.bytes();
    files.entry(1, 2, "b".repeat(5_000));
    Path file = files.write(0);

    for (int cut = files.bytes() - 1; cut > whole; cut -= 97) {
      try (var log = new RandomAccessFile(file.toFile(), "rw")) {
        log.setLength(cut);
      }
      assertThat(entries(0)).containsExactly("1:a");
    }
  }

  @Test
  void aSectorThatWasNeverWrittenIsTheEnd() throws IOException {
    files.entry(1, 1, "a");
    files.entry(1, 2, "b".repeat(5_000));
    Path file = files.write(4_096);
    try (var log = new RandomAccessFile(file.toFile(), "rw")) {
      log.seek(1_024);
      log.write(new byte[512]);
    }

    assertThat(entries(0)).containsExactly("1:a");
  }

  @Test
  void damageIsRefused() throws IOException {
    files.entry(1, 1, "a".repeat(5_000));
    files.entry(1, 2, "b");
    Path file = files.write(4_096);
    try (var log = new RandomAccessFile(file.toFile(), "rw")) {
      log.seek(1_024);
      log.write('x');
    }

    assertThatThrownBy(() -> entries(0))
        .isInstanceOf(LogException.class)
        .hasMessageStartingWith(file + ": the record at byte ")
        .hasMessageEndingWith(": checksum mismatch");
  }

  @Test
  void aCutFileBeforeTheLastIsRefused() throws IOException {
    files.entry(1, 1, "a".repeat(5_000));
    files.cut(2);
    files.entry(1, 2, "b");
    files.write(0);
    Path first = folder.resolve("0000000000000000-0000000000000000.wal");
    try (var log = new RandomAccessFile(first.toFile(), "rw")) {
      log.setLength(3_000);
    }

    assertThatThrownBy(() -> entries(0))
        .isInstanceOf(LogException.class)
        .hasMessageStartingWith(first + ": ");
  }

  @Test
  void aGapIsRefused() throws IOException {
    files.entry(1, 5, "e");
    files.cut(6);
    files.entry(1, 6, "f");
    files.cut(7);
    files.write(0);

    assertThatThrownBy(() -> entries(0))
        .isInstanceOf(LogException.class)
        .hasMessageEndingWith("entry 5 follows entry 0: the entries in between are missing");
    assertThat(entries(4)).containsExactly("5:e", "6:f");

    Files.delete(folder.resolve("0000000000000001-0000000000000006.wal"));
    assertThatThrownBy(() -> entries(4))
        .isInstanceOf(LogException.class)
        .hasMessage(folder + ": the file before 0000000000000002-0000000000000007.wal is missing");
  }

  @Test
  void aFolderWithoutLogIsRefused() {
    assertThatThrownBy(() -> EtcdLog.open(folder, 0))
        .isInstanceOf(LogException.class)
        .hasMessage(folder + ": no *.wal files found");
  }
}
