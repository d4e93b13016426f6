package dev.keelson.machine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SystemEntriesTest {
  @ParameterizedTest(name = "{0}")
  @ValueSource(
      strings = {
        "lost+found",
        ".snapshot",
        ".zfs",
        ".Trash-1000",
        ".Trash-0",
        ".DS_Store",
        "._.DS_Store",
        "System Volume Information",
        "$RECYCLE.BIN",
        "@eaDir",
        ".nfs00000000011a2b3c00000001",
        ".gitkeep"
      })
  void whatASystemPutsIntoAnEmptyDirectoryIsNobodysData(String name) {
    assertThat(SystemEntries.contains(name)).isTrue();
  }

  @ParameterizedTest(name = "{0}")
  @ValueSource(
      strings = {
        "member",
        "MEMBER",
        "PG_VERSION",
        "ibdata1",
        "lost+found.bak",
        ".Trash-",
        ".nfs",
        "._",
        "x"
      })
  void whatAProgramOrAPersonStoredIsTheirs(String name) {
    assertThat(SystemEntries.contains(name)).isFalse();
  }
}
