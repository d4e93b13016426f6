package dev.keelson.nativeimage;

import dev.keelson.machine.limits.ProcessLimits;
import java.util.ArrayList;
import java.util.Map;

/** What a member does differently in the container image. */
final class ImageDefaults {
  private static final long MINIMUM_MIB = ProcessLimits.MIN_MEMBER_BYTES >> 20;

  private ImageDefaults() {}

  /**
   * Returns the member's command line, with the data directory on the image's volume by default.
   *
   * @throws IllegalArgumentException if the container has too little memory
   */
  static CommandLine apply(CommandLine line, ProcessLimits limits, Map<String, String> variables) {
    long mebibytes = limits.memoryBytes().orElse(Long.MAX_VALUE) >> 20;
    if (mebibytes < MINIMUM_MIB) {
      throw new IllegalArgumentException(
          "cannot start a member: the memory limit of %d MiB is below the minimum of %d MiB."
                  .formatted(mebibytes, MINIMUM_MIB)
              + " Give the container 512 MiB or more");
    }
    if (!line.startsWith("server")
        || !variables.getOrDefault("KEELSON_DATA_DIR", "").isEmpty()
        || !variables.getOrDefault("KEELSON_CONFIG_FILE", "").isEmpty()
        || line.words().stream().anyMatch(ImageDefaults::mayNameDirectory)) {
      return line;
    }
    var words = new ArrayList<>(line.words());
    words.add(1, "--data-dir=/var/lib/keelson/data");
    return new CommandLine(words);
  }

  private static boolean mayNameDirectory(String word) {
    return word.contains("-data-dir") || word.contains("-config-file");
  }
}
