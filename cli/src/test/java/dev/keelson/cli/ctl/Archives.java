package dev.keelson.cli.ctl;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipFile;

/** Files that released builds have written. */
final class Archives {
  private Archives() {}

  static void unpack(Path archive, Path directory) throws IOException {
    unpack(archive, "", directory);
  }

  /** Unpacks the files whose paths start with the prefix. */
  static void unpack(Path archive, String prefix, Path directory) throws IOException {
    try (var zip = new ZipFile(archive.toFile())) {
      for (var entry : zip.stream().toList()) {
        if (!entry.isDirectory() && entry.getName().startsWith(prefix)) {
          Path file = directory.resolve(entry.getName());
          Files.createDirectories(requireNonNull(file.getParent()));
          Files.copy(zip.getInputStream(entry), file);
        }
      }
    }
  }
}
