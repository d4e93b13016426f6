package dev.keelson.bench.suite;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What a result was measured on.
 *
 * @param command that repeats it
 * @param machine processors, memory, system and file system in one line
 * @param notes what makes the figures other than usual, each in a sentence
 */
record Setting(Instant startedAt, String command, String machine, List<String> notes) {

  Setting {
    notes = List.copyOf(notes);
  }

  static Setting ofThisMachine(Instant now, String command, Path data, List<String> more)
      throws SuiteException {
    String fileSystem;
    try {
      fileSystem = Files.getFileStore(data).type();
    } catch (IOException e) {
      throw new SuiteException("cannot read " + data + ": " + e);
    }
    String machine =
        String.format(
            Locale.ROOT,
            "%d cores%s, %.0f GiB, %s %s, %s",
            Runtime.getRuntime().availableProcessors(),
            prefixed(" of ", field("/proc/cpuinfo", "model name")),
            kilobytes(field("/proc/meminfo", "MemTotal")) / 1048576,
            System.getProperty("os.name"),
            System.getProperty("os.version"),
            fileSystem);
    var notes = new ArrayList<>(more);
    if (fileSystem.matches("tmpfs|ramfs")) {
      notes.add(
          "The data was on a memory file system, where fsync is free. Set --data-dir to a disk.");
    }
    String home = System.getProperty("keelson.home", "");
    boolean isNative = System.getProperty("org.graalvm.nativeimage.imagecode") != null;
    if (!isNative && !home.isEmpty() && Files.notExists(Path.of(home, "keelson.aot"))) {
      notes.add("Keelson started without its AOT caches. Run './keelson prepare' to create them.");
    }
    return new Setting(now, command, machine, notes);
  }

  Setting with(List<String> more) {
    return new Setting(
        startedAt, command, machine, Stream.concat(notes.stream(), more.stream()).toList());
  }

  private static String prefixed(String prefix, String text) {
    return text.isEmpty() ? "" : prefix + text;
  }

  static double kilobytes(String text) {
    String digits = text.replaceAll("[^0-9]", "");
    return digits.isEmpty() ? 0 : Double.parseDouble(digits);
  }

  /** The first field of this name in a file of the kernel's; empty without one. */
  static String field(String file, String name) {
    List<String> lines;
    try {
      lines = Files.readAllLines(Path.of(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
    return lines.stream()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(line.indexOf(':') + 1).strip())
        .findFirst()
        .orElse("");
  }
}
