package dev.keelson.cli.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The last step of the build: writes the class path, creates the AOT caches if they are wanted, and
 * marks the distribution as complete.
 */
public final class FinishDistribution {
  /**
   * The jars of the client commands. Protobuf looks for classes that only Android has, and so opens
   * each jar of the class path.
   */
  private static final Pattern OF_COMMANDS =
      Pattern.compile(
          "(keelson-(api|cli|client|etcd-files|machine|raft|server|storage|tls)"
              + "|grpc-(api|protobuf|protobuf-lite|stub)"
              + "|protobuf-java|guava|failureaccess|java-diff-utils)-\\d");

  private FinishDistribution() {}

  /** The arguments are the distribution's directory, and whether to skip the caches. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path home = Path.of(args[0]).toAbsolutePath();
    writeClassPath(home);
    // Maven does not reliably preserve the mode of the resources that it copies.
    Files.setPosixFilePermissions(
        home.resolve("bin/keelson"), PosixFilePermissions.fromString("rwxr-xr-x"));
    if (!Boolean.parseBoolean(args[1])) {
      warnWithout(new AotCache(home).make(), "members", AotCache.log(home));
      warnWithout(new CommandCache(home).make(), "commands", CommandCache.log(home));
    }
    Files.writeString(home.resolve("complete"), "");
  }

  private static void warnWithout(boolean made, String whose, Path log) {
    if (!made) {
      System.out.println(
          "[WARNING] failed to create an AOT cache, so "
              + whose
              + " will start more slowly; see "
              + log);
    }
  }

  /**
   * Writes the class path, which must have the same order in the training and at every later start.
   */
  private static void writeClassPath(Path home) throws IOException {
    try (var files = Files.list(home.resolve("lib"))) {
      List<String> jars = files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
      Files.write(home.resolve(AotCache.CLASS_PATH), jars);
      List<String> ofCommands =
          jars.stream().filter(jar -> OF_COMMANDS.matcher(jar).lookingAt()).toList();
      Files.write(home.resolve(CommandCache.CLASS_PATH), ofCommands);
    }
  }
}
