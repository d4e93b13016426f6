package dev.keelson.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The log of a member.
 *
 * @param outputs at least one
 * @param rotation of the only output that is a file
 */
public record LogSetting(
    ServerConfig.LogLevel level,
    Format format,
    List<Output> outputs,
    Optional<Rotation> rotation,
    Optional<Audit> audit) {
  /** Text for people on standard error. */
  public static final LogSetting DEFAULT =
      new LogSetting(
          ServerConfig.LogLevel.INFO,
          Format.CONSOLE,
          List.of(new Output.StandardError()),
          Optional.empty(),
          Optional.empty());

  public LogSetting {
    outputs = List.copyOf(outputs);
  }

  /**
   * The audit log.
   *
   * @param file empty for standard output
   * @param readPrefixes reads of keys under these are logged too
   */
  public record Audit(Optional<Path> file, List<String> readPrefixes) {}

  /** How a line is written. */
  public enum Format {
    /** Text for people. */
    CONSOLE,
    /** An object with the field names of etcd. */
    JSON
  }

  /** Where lines go. */
  public sealed interface Output {
    /** Standard error. */
    record StandardError() implements Output {}

    /** Standard output. */
    record StandardOutput() implements Output {}

    /** The end of a file. */
    record ToFile(Path path) implements Output {}
  }

  /**
   * When a file is put aside for a new one.
   *
   * @param maxDays after which a former file is deleted; 0 for never
   * @param maxFiles former ones that are kept; 0 for all
   * @param isLocalTime whether their names have the local time instead of UTC
   */
  public record Rotation(
      long maxBytes, int maxDays, int maxFiles, boolean isLocalTime, boolean isCompressed) {}
}
