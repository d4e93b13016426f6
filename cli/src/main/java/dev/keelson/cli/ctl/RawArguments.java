package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.RawText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments and variables of this process as {@link RawText}. The JVM decodes them in the
 * locale's charset and replaces the bytes that it cannot decode, which would change keys and
 * values.
 */
public final class RawArguments {
  private RawArguments() {}

  public static List<String> of(List<String> read) {
    if (read.stream().allMatch(RawText::isAscii)) {
      return read;
    }
    return own("cmdline").map(line -> last(read.size(), line)).orElse(read);
  }

  /** The last arguments of a command line, each of which ends with a zero byte. */
  static List<String> last(int count, byte[] commandLine) {
    var all = List.of(RawText.of(commandLine).split("\0", -1));
    return all.subList(all.size() - 1 - count, all.size() - 1);
  }

  /** The value of a variable; empty if it is not set. */
  static String variable(String name, Map<String, String> environment) {
    String read = environment.getOrDefault(name, "");
    return RawText.isAscii(read) || !read.equals(System.getenv(name))
        ? read
        : environment().getOrDefault(name, read);
  }

  static Map<String, String> environment() {
    return own("environ").map(RawArguments::variables).orElseGet(System::getenv);
  }

  /** Parses {@code name=value} entries, each of which ends with a zero byte. */
  static Map<String, String> variables(byte[] entries) {
    var variables = new HashMap<String, String>();
    for (String entry : RawText.of(entries).split("\0", -1)) {
      int equals = entry.indexOf('=');
      if (equals > 0) {
        variables.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
      }
    }
    return variables;
  }

  private static Optional<byte[]> own(String file) {
    try {
      return Optional.of(Files.readAllBytes(Path.of("/proc/self", file)));
    } catch (IOException e) {
      return Optional.empty(); // not Linux
    }
  }
}
