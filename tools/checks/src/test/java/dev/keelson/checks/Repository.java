package dev.keelson.checks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The source tree that is checked, which the property {@code keelson.root} names. */
final class Repository {
  static final Path ROOT = Path.of(System.getProperty("keelson.root"));

  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

  private Repository() {}

  /** Returns the given subdirectory of every Maven module that has one. */
  static List<Path> inModules(String subdirectory) throws IOException {
    return MODULE
        .matcher(Files.readString(ROOT.resolve("pom.xml")))
        .results()
        .map(module -> ROOT.resolve(module.group(1)).resolve(subdirectory))
        .filter(Files::isDirectory)
        .toList();
  }
}
