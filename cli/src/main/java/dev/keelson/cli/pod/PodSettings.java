package dev.keelson.cli.pod;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The chart's values that can change without restarting the pods.
 *
 * @param generation the number of the newest requested restore; 0 for none
 * @param bootstrap whether an empty cluster may be created
 * @param source of the restore; empty for the cluster's own backups
 * @param restoreFlags for {@code snapshot restore}
 */
record PodSettings(
    int replicas, int generation, boolean bootstrap, String source, List<String> restoreFlags) {
  PodSettings {
    restoreFlags = List.copyOf(restoreFlags);
  }

  static PodSettings read(Path file) throws IOException {
    return parse(Files.readAllLines(file));
  }

  /** Parses lines of the form {@code name=value}. Ignores names that a newer chart has added. */
  static PodSettings parse(List<String> lines) throws IOException {
    return new PodSettings(
        number(lines, "replicas", 1, Pods.MAX_PODS),
        number(lines, "generation", 0, Pods.MAX_GENERATION),
        values(lines, "bootstrap").contains("true"),
        String.join("", values(lines, "source")),
        values(lines, "restore-flag"));
  }

  boolean requestsSameRestore(PodSettings other) {
    return generation == other.generation
        && source.equals(other.source)
        && restoreFlags.equals(other.restoreFlags);
  }

  private static List<String> values(List<String> lines, String name) {
    var values = new ArrayList<String>();
    for (String line : lines) {
      if (line.startsWith(name + "=")) {
        values.add(line.substring(name.length() + 1));
      }
    }
    return values;
  }

  private static int number(List<String> lines, String name, int min, int max) throws IOException {
    String text = String.join(",", values(lines, name));
    int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
    if (number < min || number > max) {
      throw new IOException(
          "%s=%s: must be a number from %d to %d".formatted(name, text, min, max));
    }
    return number;
  }
}
