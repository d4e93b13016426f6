package dev.keelson.cli.distribution;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The AOT cache of a member: its classes in the JVM's own format (JEP 514). One training run
 * creates it, for one JDK and one class path. Without it everything works, but starts take longer.
 */
public final class AotCache {
  static final String CLASS_PATH = "class-path";
  private static final String FILE = "keelson.aot";
  private static final long TRAINING_TIMEOUT_SECONDS = 900;

  private final Path home;

  AotCache(Path home) {
    this.home = home;
  }

  /**
   * Creates the caches of the distribution in the argument, unless another process does. The cache
   * for commands comes first: the user types one next, while the members run already.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path home = Path.of(args[0]).toAbsolutePath();
    boolean unused = new CommandCache(home).make();
    unused = new AotCache(home).make();
  }

  /**
   * Starts a process of low priority that creates the caches, if this distribution lacks one and
   * can be written to. Members that already run do not use them.
   */
  public static Optional<Process> makeInBackground() {
    Path home = Path.of(System.getProperty("keelson.home", ""));
    if (Files.notExists(home.resolve(CLASS_PATH))
        || (Files.exists(home.resolve(FILE)) && Files.exists(home.resolve(CommandCache.FILE)))
        || !Files.isWritable(home)) {
      return Optional.empty();
    }
    try {
      var command = new ArrayList<>(List.of("nice", "-n", "19"));
      command.addAll(java(home, "command.jvm"));
      command.addAll(
          List.of("-cp", classPath(home, CLASS_PATH), AotCache.class.getName(), home.toString()));
      return Optional.of(
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start());
    } catch (IOException e) {
      return Optional.empty(); // a missing cache is no failure
    }
  }

  /** Creates the cache; false if the training run failed, whose output has the reason. */
  boolean make() throws IOException, InterruptedException {
    return make(home, FILE, this::train);
  }

  /** Runs the program that creates a cache. */
  @FunctionalInterface
  interface Training {
    /**
     * Returns false if it failed. Works in its own scratch directory, of which only the cache is
     * kept.
     */
    boolean run(Path scratch, Path cache) throws IOException, InterruptedException;
  }

  /**
   * Creates a missing cache. Its file appears only when it is complete, as a process may start at
   * any time.
   */
  static boolean make(Path home, String file, Training training)
      throws IOException, InterruptedException {
    try (var channel =
            FileChannel.open(
                home.resolve(file + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        var lock = channel.tryLock()) {
      if (lock == null || Files.exists(home.resolve(file))) {
        return true;
      }
      String prefix = "training-" + file + "-";
      deleteLeft(home, prefix);
      // Its own: a build may replace the distribution, and the lock, while an older process trains.
      Path scratch = Files.createDirectory(home.resolve(prefix + ProcessHandle.current().pid()));
      // If this process is ended, so is the training, and its unfinished files are deleted.
      Runtime.getRuntime().addShutdownHook(new Thread(() -> end(scratch), "end-training"));
      try {
        Path cache = scratch.resolve(file);
        if (!training.run(scratch, cache) || Files.notExists(cache)) {
          return false;
        }
        Files.move(cache, home.resolve(file), StandardCopyOption.ATOMIC_MOVE);
        return true;
      } finally {
        delete(scratch);
      }
    }
  }

  /** The output of the training run. */
  static Path log(Path home) {
    return home.resolveSibling("aot.log");
  }

  private boolean train(Path scratch, Path cache) throws IOException, InterruptedException {
    var command = new ArrayList<>(java(home, "member.jvm"));
    command.add("-XX:AOTCacheOutput=" + cache);
    // Records which methods are used (JEP 515), but no profile of their branches: that of a short
    // run misleads the second compiler for good. A member then compiles those methods without the
    // slow code that collects profiles, and adds it only to those that it calls 50,000 times.
    command.add("-XX:TieredStopAtLevel=2");
    command.addAll(
        List.of(
            "-cp", classPath(home, CLASS_PATH), TrainingRun.class.getName(), scratch.toString()));
    return succeeds(start(command, log(home)));
  }

  static Process start(List<String> command, Path log) throws IOException {
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    // Removes the user's JVM options for members and commands, which would affect this process,
    // too.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("KEELSON_") || name.startsWith("ETCDCTL_"));
    return builder.redirectOutput(log.toFile()).start();
  }

  /** Whether the process exits by itself, in time and with 0. */
  static boolean succeeds(Process training) throws InterruptedException {
    if (!training.waitFor(TRAINING_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      training.destroyForcibly().waitFor();
    }
    return training.exitValue() == 0;
  }

  private static void end(Path scratch) {
    for (ProcessHandle child : ProcessHandle.current().descendants().toList()) {
      boolean _ = child.destroyForcibly();
    }
    ProcessHandle.current().children().forEach(child -> child.onExit().join());
    try {
      delete(scratch);
    } catch (IOException e) {
      // The next training run begins by deleting it.
    }
  }

  /** Deletes the directories of processes that were killed. */
  private static void deleteLeft(Path home, String prefix) throws IOException {
    try (var left = Files.newDirectoryStream(home, prefix + "*")) {
      for (Path directory : left) {
        String process = String.valueOf(directory.getFileName()).substring(prefix.length());
        if (ProcessHandle.of(Long.parseLong(process)).isEmpty()) {
          delete(directory);
        }
      }
    }
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (var files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  static List<String> java(Path home, String flags) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "@" + home.resolve(flags),
        "-Dkeelson.home=" + home,
        "-Djava.library.path=" + home.resolve("natives"));
  }

  /** The class path in the launcher's order: the cache is valid only for the same one. */
  static String classPath(Path home, String file) throws IOException {
    return Files.readAllLines(home.resolve(file)).stream()
        .map(jar -> home.resolve("lib").resolve(jar).toString())
        .collect(Collectors.joining(java.io.File.pathSeparator));
  }
}
