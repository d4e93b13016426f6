package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.machine.testing.FileJournal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@link RocksLife} with {@code file-journal.c} preloaded, which records the operations on
 * files below a directory, or makes them fail.
 */
final class WatchedProcess {
  private static final Path NOWHERE = Path.of("/dev/null");

  private final Path scratch;
  private final Path root;
  private final Path library;

  /**
   * Compiles the library.
   *
   * @param scratch for the process's files; the watched directory is below it
   */
  WatchedProcess(Path scratch) throws Exception {
    this.scratch = scratch;
    this.root = Files.createDirectory(scratch.resolve("watched")).toRealPath();
    this.library = compile("file-journal", scratch);
  }

  /** Returns the library of a file in {@code src/test/c}. */
  static Path compile(String name, Path scratch) throws Exception {
    assumeTrue(isThere("cc"), "needs a C compiler: Debian's packages gcc and libc6-dev");
    Path library = scratch.resolve(name + ".so");
    String source = "src/test/c/" + name + ".c";
    run(new ProcessBuilder("cc", "-shared", "-fPIC", "-O1", "-o", library + "", source), scratch);
    return library;
  }

  private static boolean isThere(String program) {
    return List.of(System.getenv("PATH").split(":")).stream()
        .anyMatch(place -> Files.isExecutable(Path.of(place, program)));
  }

  /** The directory that is watched. */
  Path root() {
    return root;
  }

  /** The operations of one run in the watched directory itself. */
  FileJournal journal() throws Exception {
    Path journal = scratch.resolve("journal");
    var said = live(List.of(root.toString()), journal);
    assertThat(said).last().isEqualTo(RocksLife.CLOSES);
    return FileJournal.read(journal, root);
  }

  /** Runs once in each of these directories below the watched one; returns the process's output. */
  List<String> live(List<String> homes) throws Exception {
    return live(homes.stream().map(home -> root.resolve(home).toString()).toList(), NOWHERE);
  }

  private List<String> live(List<String> homes, Path journal) throws Exception {
    Path ahead = Files.createTempDirectory(scratch, "ahead");
    var process = SmallJvm.running(RocksLife.class, ahead.toString());
    process.command().addAll(homes);
    process.environment().put("LD_PRELOAD", library.toString());
    process.environment().put("FILE_JOURNAL_ROOT", root.toString());
    process.environment().put("FILE_JOURNAL", journal.toString());
    return run(process, scratch);
  }

  static List<String> run(ProcessBuilder command, Path scratch) throws Exception {
    Path said = scratch.resolve("said");
    var process = command.redirectErrorStream(true).redirectOutput(said.toFile()).start();
    boolean ended = process.waitFor(300, TimeUnit.SECONDS);
    process.destroyForcibly().waitFor();
    assertThat(ended && process.exitValue() == 0).as(Files.readString(said)).isTrue();
    return Files.readAllLines(said);
  }
}
