package dev.keelson.server.cluster.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Properties;

/**
 * The version of this build. Two builds of one commit are equal: the time is the commit's.
 *
 * @param version as in the POM
 * @param commit its first 12 digits, followed by "-changed" if the sources differed from it;
 *     "unknown" for sources without their history
 * @param committed in ISO 8601, UTC; "unknown" with the commit
 */
public record BuildVersion(String version, String commit, String committed) {
  private static final String UNKNOWN = "unknown";

  /** The version of these classes. */
  public static BuildVersion current() {
    var properties = new Properties();
    try (InputStream stream = BuildVersion.class.getResourceAsStream("build.properties")) {
      if (stream != null) {
        properties.load(stream);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return of(properties);
  }

  /** Reads the properties that tools/build/write-version writes. */
  static BuildVersion of(Properties properties) {
    String commit = properties.getProperty("commit", UNKNOWN);
    return new BuildVersion(
        properties.getProperty("version", UNKNOWN),
        commit,
        commit.equals(UNKNOWN)
            ? UNKNOWN
            : Instant.ofEpochSecond(Long.parseLong(properties.getProperty("committed", "0")))
                .toString());
  }
}
