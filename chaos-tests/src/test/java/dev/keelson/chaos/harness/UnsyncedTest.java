package dev.keelson.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A simulated power loss undoes everything that was not synced, and nothing else. */
@Tag("full")
@Tag("safety")
class UnsyncedTest {
  private static final String LONG = "long ".repeat(20_000);

  @TempDir private Path directory;
  private Path root = Path.of("");
  private Optional<Path> library = Optional.empty();
  private Optional<Unsynced> unsynced = Optional.empty();

  /**
   * A process that changes files as members do; each one continues with the files of the one
   * before.
   */
  static final class Life {
    private static final PosixDisk DISK = new PosixDisk();
    private final Path root;

    private Life(Path root) {
      this.root = root;
    }

    public static void main(String[] arguments) throws IOException {
      var life = new Life(Path.of(arguments[0]));
      switch (arguments[1]) {
        case "first" -> life.first();
        case "names" -> life.changeNames();
        case "contents" -> life.changeContents();
        case "map" -> life.map();
        default -> throw new IllegalArgumentException(arguments[1]);
      }
      // Ends without any cleanup, as in a power loss.
      Runtime.getRuntime().halt(0);
    }

    /** Syncs everything at the end. */
    private void first() throws IOException {
      DISK.createDirectories(root.resolve("directory"));
      for (String name : List.of("kept", "grown", "written", "cut", "moved", "hit", "deleted")) {
        write(name, 0, name, true);
      }
      write("directory/inside", 0, "inside", true);
      write("cut", 3, LONG, true);
      DISK.syncDirectory(root);
    }

    private void changeNames() throws IOException {
      write("new", 0, "synced, under a name that is not", true);
      DISK.rename(root.resolve("moved"), root.resolve("hit"));
      DISK.delete(root.resolve("deleted"));
      write("deleted", 0, "another of this name", true);
      DISK.link(root.resolve("kept"), root.resolve("linked"));
      DISK.rename(root.resolve("directory"), root.resolve("elsewhere"));
      DISK.delete(root.resolve("elsewhere/inside"));
      DISK.createDirectories(root.resolve("directory/below"));
      write("directory/below/new", 0, "new", false);
    }

    private void changeContents() throws IOException {
      write("kept", 4, " and synced", true);
      write("grown", 5, " by this", false);
      write("written", 2, "other", false);
      write("written", 0, "again", false);
      try (var file = DISK.open(root.resolve("cut"), Disk.Mode.WRITE)) {
        file.truncate(2);
      }
      Files.writeString(root.resolve("hit"), "written anew, by a stream");
      write("hit", 0, "W", false);
    }

    private void map() throws IOException {
      try (var file =
          FileChannel.open(
              root.resolve("kept"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        file.map(FileChannel.MapMode.READ_WRITE, 0, 4);
      }
    }

    private void write(String name, long at, String text, boolean synced) throws IOException {
      Path path = root.resolve(name);
      var mode = DISK.exists(path) ? Disk.Mode.WRITE : Disk.Mode.CREATE;
      try (var file = DISK.open(path, mode)) {
        file.write(ByteBuffer.wrap(text.getBytes(java.nio.charset.StandardCharsets.UTF_8)), at);
        if (synced) {
          file.syncData();
        }
      }
    }
  }

  @BeforeEach
  void liveOnce() throws IOException {
    root = directory.toRealPath().resolve("data");
    library = Machine.library(Files.createDirectory(directory.resolve("library")));
    Assumptions.assumeTrue(library.isPresent(), "needs Linux and a C compiler");
    unsynced = Optional.of(Unsynced.of(root, directory.resolve("notes")));
    live("first");
  }

  @Test
  void whatWasSyncedIsLeft() throws IOException {
    var before = contents();
    assertThat(unsynced.orElseThrow().lose()).isZero();
    assertThat(contents())
        .isEqualTo(before)
        .containsEntry("cut", "cut" + LONG)
        .containsEntry("directory/inside", "inside");
  }

  @Test
  void namesAreAsAtTheLastSyncOfADirectory() throws IOException {
    var before = contents();
    live("names");
    assertThat(contents()).isNotEqualTo(before);
    assertThat(unsynced.orElseThrow().lose()).isPositive();
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void contentsAreAsAtTheLastSyncOfTheFile() throws IOException {
    var expected = new HashMap<>(contents());
    expected.put("kept", "kept and synced");
    live("contents");
    assertThat(contents()).containsEntry("cut", "cu").containsEntry("written", "again" + "er");
    assertThat(unsynced.orElseThrow().lose()).isPositive();
    assertThat(contents()).isEqualTo(expected);
  }

  /** A killed process loses nothing by itself; the power loss may come several processes later. */
  @Test
  void whatSeveralLivesHaveNotSyncedIsLostTogether() throws IOException {
    var expected = new HashMap<>(contents());
    expected.put("kept", "kept and synced");
    live("names");
    live("contents");
    unsynced.orElseThrow().lose();
    assertThat(contents()).isEqualTo(expected);
  }

  /** Writes through a mapping could not be recorded. */
  @Test
  void filesAreNotMappedToBeWritten() throws IOException {
    assertThat(exitCodeOf("map")).isNotZero();
  }

  private void live(String life) throws IOException {
    assertThat(exitCodeOf(life)).as(Files.readString(directory.resolve("log"))).isZero();
  }

  private int exitCodeOf(String life) throws IOException {
    var variables = new TreeMap<>(unsynced.orElseThrow().variables());
    variables.put("LD_PRELOAD", library.orElseThrow().toString());
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command =
        List.of(
            java,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Life.class.getName(),
            root.toString(),
            life);
    var process = new TestProcess(command, variables, directory.resolve("log"));
    process.start();
    return process.awaitExit();
  }

  private Map<String, String> contents() throws IOException {
    var found = new TreeMap<String, String>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        found.put(
            root.relativize(file).toString(),
            Files.isDirectory(file) ? "a directory" : Files.readString(file));
      }
    }
    return found;
  }
}
