package dev.keelson.embedded;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds a Java installation that can run the server.
 *
 * @param directories directories that contain one installation per subdirectory
 */
record JavaHomes(Map<String, String> environment, List<Path> directories) {
  static final int MIN_VERSION = 21;

  private static final String VARIABLE = "KEELSON_JAVA_HOME";
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d{1,4})");

  static JavaHomes ofThisMachine() {
    Path user = Path.of(System.getProperty("user.home", ""));
    return new JavaHomes(
        System.getenv(),
        List.of(
            Path.of(System.getProperty("java.home", "")).resolve("..").normalize(),
            Path.of("/usr/lib/jvm"),
            Path.of("/opt/java"),
            Path.of("/Library/Java/JavaVirtualMachines"),
            user.resolve(".sdkman/candidates/java"),
            user.resolve(".jdks"),
            user.resolve(".gradle/jdks"),
            user.resolve(".cache/keelson/jdks")));
  }

  /** Throws an {@link EmbeddedException} that names the remedy if there is no installation. */
  Path find() {
    String chosen = environment.getOrDefault(VARIABLE, "");
    if (!chosen.isEmpty()) {
      return suitable(chosen)
          .orElseThrow(
              () ->
                  new EmbeddedException(
                      "%s=%s is not an installation of Java %d or later"
                          .formatted(VARIABLE, chosen, MIN_VERSION)));
    }
    return candidates().stream()
        .flatMap(home -> suitable(home).stream())
        .findFirst()
        .orElseThrow(this::notFound);
  }

  private EmbeddedException notFound() {
    return new EmbeddedException(
        ("cannot start the members: they need Java %d or later, this JVM is Java %d, and no newer"
                + " JDK was found in JAVA_HOME, on the PATH or in %s. Install one, or set %s to its"
                + " directory")
            .formatted(MIN_VERSION, Runtime.version().feature(), directories, VARIABLE));
  }

  private List<String> candidates() {
    var homes = new ArrayList<String>();
    // CI services also set variables such as JAVA_HOME_21_X64.
    new TreeMap<>(environment)
        .forEach(
            (name, value) -> {
              if (name.startsWith("JAVA_HOME")) {
                homes.add(value);
              }
            });
    Pattern.compile(File.pathSeparator)
        .splitAsStream(environment.getOrDefault("PATH", ""))
        .forEach(bin -> homes.add(bin + "/.."));
    for (Path directory : directories) {
      File[] children = directory.toFile().listFiles();
      if (children != null) {
        Stream.of(children)
            .sorted()
            .forEach(child -> homes.addAll(List.of(child.toString(), child + "/Contents/Home")));
      }
    }
    return homes;
  }

  private static Optional<Path> suitable(String directory) {
    try {
      Path home = Path.of(directory);
      var version = VERSION.matcher(Files.readString(home.resolve("release")));
      boolean runs =
          Files.isExecutable(home.resolve("bin/java"))
              || Files.isExecutable(home.resolve("bin/java.exe"));
      return runs && version.find() && Integer.parseInt(version.group(1)) >= MIN_VERSION
          ? Optional.of(home)
          : Optional.empty();
    } catch (IOException | InvalidPathException e) {
      return Optional.empty();
    }
  }
}
