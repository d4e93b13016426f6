package dev.keelson.server.config;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Where backups are kept. */
public sealed interface BackupLocation {
  /** A directory of this machine. */
  record Directory(Path path) implements BackupLocation {}

  /**
   * A bucket of S3, or of a server that speaks its protocol.
   *
   * @param prefix of the names of all objects: empty, or with a slash at its end
   */
  record Bucket(String name, String prefix) implements BackupLocation {
    private static final String SCHEME = "s3://";
    private static final Pattern URL =
        Pattern.compile(SCHEME + "([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:/+(.*?)/*)?");
    private static final Pattern ANY_SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://");

    /** Whether a text is meant as a bucket. No URL may be mistaken for a local directory. */
    public static boolean isMeant(String text) {
      return ANY_SCHEME.matcher(text).lookingAt();
    }

    /** The bucket of {@code s3://NAME/PREFIX}; empty if the text is none. */
    public static Optional<Bucket> parse(String text) {
      var parts = URL.matcher(text);
      if (!parts.matches()) {
        return Optional.empty();
      }
      String prefix = parts.group(2);
      return Optional.of(
          new Bucket(parts.group(1), prefix == null || prefix.isEmpty() ? "" : prefix + "/"));
    }
  }
}
