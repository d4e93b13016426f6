package dev.keelson.member.testing;

import dev.keelson.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The program that the tests run as members: the latest build. */
public final class Members {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Pattern MODULE = Pattern.compile("keelson-([a-z-]+)-\\d.*\\.jar");

  private Members() {}

  /** What a user runs: the native program if one is selected, or else the source tree's script. */
  public static Path launcher() {
    return Program.Keelson.nativeProgram().orElse(ROOT.resolve("keelson"));
  }

  /** Saves the CPU time of the C2 compiler in short tests. The extended tier uses the defaults. */
  public static Map<String, String> launcherVariables() {
    return Tier.isExtended() || Program.Keelson.nativeProgram().isPresent()
        ? Map.of()
        : Map.of("KEELSON_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
  }

  /**
   * The distribution, which starts faster, unless classes were compiled after it.
   *
   * @param jvm further arguments of the members' JVMs
   */
  public static Program.Keelson ofThisBuild(String... jvm) {
    if (Program.Keelson.nativeProgram().isPresent()) {
      return Program.Keelson.ofThisClassPath(jvm);
    }
    Path home = ROOT.resolve("cli/target/dist");
    Path complete = home.resolve("complete");
    try {
      if (Files.exists(complete) && isNewest(home, Files.getLastModifiedTime(complete))) {
        return Program.Keelson.installed(home, jvm);
      }
      return Program.Keelson.ofThisClassPath(jvm);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether no module of the distribution has newer classes. */
  private static boolean isNewest(Path home, FileTime made) throws IOException {
    List<String> modules =
        Files.readAllLines(home.resolve("class-path")).stream()
            .map(MODULE::matcher)
            .filter(Matcher::matches)
            .map(jar -> jar.group(1))
            .toList();
    for (String module : modules) {
      for (String classes : List.of("target/classes", "target/quick/classes")) {
        if (hasNewer(directoryOf(module).resolve(classes), made)) {
          return false;
        }
      }
    }
    return !modules.isEmpty();
  }

  private static Path directoryOf(String module) {
    return Stream.of("", "common", "tools")
        .map(group -> ROOT.resolve(group).resolve(module))
        .filter(directory -> Files.exists(directory.resolve("pom.xml")))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("cannot find the sources of " + module));
  }

  private static boolean hasNewer(Path classes, FileTime made) throws IOException {
    if (Files.notExists(classes)) {
      return false;
    }
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.getLastModifiedTime(file).compareTo(made) > 0) {
          return true;
        }
      }
    }
    return false;
  }
}
