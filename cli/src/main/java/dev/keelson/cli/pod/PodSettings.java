package dev.keelson.cli.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The chart's values that can change without restarting the pods, as lines of the form {@code
 * name=value}. Unknown names are ignored, so that the chart and the image may differ in version.
 *
 * @param generation the number of the newest requested restore; 0 for none
 */
record PodSettings(int replicas, int generation, List<String> lines) {
  static PodSettings read(Path file) throws IOException {
    return parse(Files.readAllLines(file));
  }

  static PodSettings parse(List<String> lines) throws IOException {
    return new PodSettings(
        number(lines, "replicas", 1, Pods.MAX_PODS),
        number(lines, "generation", 0, Pods.MAX_GENERATION),
        List.copyOf(lines));
  }

  /** Whether an empty cluster may be created. */
  boolean bootstrap() {
    return text("bootstrap").equals("true");
  }

  /** Differs after each {@code helm install}. Empty if the chart was rendered without a cluster. */
  String installation() {
    return text("installation");
  }

  /** A hash of the StatefulSet's pod template. */
  String template() {
    return text("template");
  }

  /** The source of the restore; empty for the release's own backups. */
  String source() {
    return text("source");
  }

  /** The flags for {@code snapshot restore}. */
  List<String> restoreFlags() {
    return values(lines, "restore-flag");
  }

  Optional<String> restoreFlag(String name) {
    return values(restoreFlags(), "--" + name).stream().findFirst();
  }

  /** The values that select other data than the newest state of the release's own backups. */
  List<String> selection() {
    var values = new ArrayList<String>();
    if (!source().isEmpty()) {
      values.add("restore.from=" + source());
    }
    restoreFlag("revision").ifPresent(value -> values.add("restore.revision=" + value));
    restoreFlag("time").ifPresent(value -> values.add("restore.time=" + value));
    restoreFlag("history").ifPresent(value -> values.add("restore.timeline=" + value));
    return values;
  }

  /** Whether the operator has stated that the selection is meant for this generation. */
  boolean isConfirmed() {
    return text("confirm").equals(Integer.toString(generation));
  }

  boolean requestsSameRestore(PodSettings other) {
    return generation == other.generation
        && source().equals(other.source())
        && restoreFlags().equals(other.restoreFlags());
  }

  /**
   * Identifies the restore, and lets its holder cancel it. It can be guessed if the installation's
   * ID is empty.
   */
  String request() {
    String text = List.of(installation(), generation, source(), restoreFlags()).toString();
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
  }

  /** Empty if the name is missing. */
  String text(String name) {
    return String.join("", values(lines, name));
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
