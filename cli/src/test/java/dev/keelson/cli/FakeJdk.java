package dev.keelson.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A JDK 25 whose programs print their path, default data directory and arguments, one per line. */
final class FakeJdk {
  private static final String PROGRAM =
      """
      #!/bin/sh
      printf '%s\\n' "$0" "data-dir=${KEELSON_DATA_DIR:-}" "$@"
      """;

  private FakeJdk() {}

  static Path create(Path home) throws IOException {
    Path bin = Files.createDirectories(home.resolve("bin"));
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
    for (String name : List.of("java", "javac")) {
      Path program = Files.writeString(bin.resolve(name), PROGRAM);
      Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    return home;
  }
}
