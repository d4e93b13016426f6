package dev.keelson.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.datadir.MemberFile.UnknownFormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberFileTest {
  private static final MemberFile FILE = new MemberFile(new ServerIdentity(-5, 7), "m1");

  private final PosixDisk disk = new PosixDisk();
  @TempDir private Path directory;

  private DirectoryState inspect(Path home) throws IOException {
    return new DataDirectory(disk, home.resolveSibling("absent"), home, home.resolve("wal"))
        .inspect();
  }

  @Test
  void whatWasWrittenIsRead() throws IOException {
    FILE.write(disk, directory);

    assertThat(MemberFile.read(disk, directory)).isEqualTo(FILE);
  }

  @Test
  @Tag("JV-locale")
  void digitsOfAnotherScriptAreNotWritten() throws IOException {
    var before = Locale.getDefault();
    Locale.setDefault(Locale.of("ar", "EG"));
    try {
      FILE.write(disk, directory);
    } finally {
      Locale.setDefault(before);
    }

    assertThat(MemberFile.read(disk, directory)).isEqualTo(FILE);
  }

  @Test
  void anEmptyOrAbsentDirectoryBelongsToNobody() throws IOException {
    assertThat(inspect(directory)).isEqualTo(new DirectoryState.Empty());
    assertThat(inspect(directory.resolve("absent"))).isEqualTo(new DirectoryState.Empty());
  }

  @Test
  void aDirectoryWithOtherFilesIsRefusedAndLeftAlone() throws IOException {
    Files.writeString(directory.resolve("thesis.tex"), "precious");

    assertThat(inspect(directory)).isEqualTo(new DirectoryState.OtherFiles("thesis.tex"));
    assertThat(directory.toFile().list()).containsExactly("thesis.tex");
  }

  @Test
  void whatAFileSystemPutsIntoANewDiskIsNoObstacleAndLeftAlone() throws IOException {
    var found = Files.createDirectory(directory.resolve("lost+found"));
    Files.setPosixFilePermissions(found, Set.of());
    Files.createDirectories(directory.resolve(".Trash-1000/files"));
    Files.writeString(directory.resolve(".DS_Store"), "");

    assertThat(inspect(directory)).isEqualTo(new DirectoryState.Empty());
    FILE.write(disk, directory);

    assertThat(MemberFile.read(disk, directory)).isEqualTo(FILE);
    assertThat(directory.toFile().list())
        .containsExactlyInAnyOrder("lost+found", ".Trash-1000", ".DS_Store", "MEMBER");
  }

  /** A disk that another program has used has both; etcd keeps its data in "member". */
  @ParameterizedTest(name = "{0}")
  @ValueSource(strings = {"member", "PG_VERSION", "data", ".hidden", "lost+found.tar"})
  void dataOfAnotherProgramIsRefusedOnANewDiskToo(String name) throws IOException {
    Files.createDirectory(directory.resolve("lost+found"));
    Files.createDirectory(directory.resolve(name));

    assertThat(inspect(directory)).isEqualTo(new DirectoryState.OtherFiles(name));
  }

  @Test
  void anotherFormatIsRefused() throws IOException {
    Files.writeString(directory.resolve("MEMBER"), "keelson-member 2\n1\n2\nm1\n");

    assertThatThrownBy(() -> MemberFile.read(disk, directory))
        .isInstanceOf(UnknownFormatException.class)
        .hasMessageContaining("this version reads format 1");
  }

  @Test
  void aDamagedFileIsRefused() throws IOException {
    Files.writeString(directory.resolve("MEMBER"), "keelson-member 1\nxyz\n2\nm1\n");

    assertThatThrownBy(() -> MemberFile.read(disk, directory))
        .isInstanceOf(CorruptFileException.class)
        .hasMessageContaining("corrupt");
  }

  /** An id with another digit would be somebody else's. */
  @Test
  void everyFlippedBitIsRefusedOrHarmless() throws IOException {
    FILE.write(disk, directory);
    var file = directory.resolve("MEMBER");
    byte[] written = Files.readAllBytes(file);
    for (int bit = 0; bit < written.length * Byte.SIZE; bit++) {
      byte[] damaged = written.clone();
      damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      Files.write(file, damaged);
      try {
        assertThat(MemberFile.read(disk, directory)).as("bit %d", bit).isEqualTo(FILE);
      } catch (UnknownFormatException | CorruptFileException e) {
        assertThat(e).hasMessageContaining("MEMBER");
      }
    }
  }

  /** It would pass for a file of the days without one, whatever else is damaged. */
  @Test
  void aDamagedChecksumLineIsNotTakenForNone() throws IOException {
    FILE.write(disk, directory);
    var file = directory.resolve("MEMBER");
    var written = Files.readString(file);
    for (int i = 0; i < "crc32c ".length(); i++) {
      var damaged = new StringBuilder(written.replaceFirst("fffb", "fff3"));
      damaged.setCharAt(written.indexOf("crc32c ") + i, '!');
      Files.writeString(file, damaged);

      assertThatThrownBy(() -> MemberFile.read(disk, directory))
          .isInstanceOf(CorruptFileException.class);
    }
  }

  @Test
  void aFileOfTheDaysWithoutAChecksumIsRead() throws IOException {
    Files.writeString(directory.resolve("MEMBER"), "keelson-member 1\nfffffffffffffffb\n7\nm1\n");

    assertThat(MemberFile.read(disk, directory)).isEqualTo(FILE);
  }

  @Test
  void aFirstStartThatDiedBeforeTheFileWasThereMayBeRepeated() throws IOException {
    Files.writeString(directory.resolve("LOCK"), "");
    Files.writeString(directory.resolve("MEMBER.new"), "keel");

    assertThat(inspect(directory)).isEqualTo(new DirectoryState.Empty());
    FILE.write(disk, directory);

    assertThat(MemberFile.read(disk, directory)).isEqualTo(FILE);
  }
}
