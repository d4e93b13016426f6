package dev.keelson.embedded;

import java.io.Serializable;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the members are created from.
 *
 * @param dataDirectory null to keep the data in memory
 */
record ClusterSettings(
    int members, @Nullable String dataDirectory, boolean tls, Map<String, String> flags)
    implements Serializable {
  Optional<Path> directory() {
    return Optional.ofNullable(dataDirectory).map(Path::of);
  }
}
