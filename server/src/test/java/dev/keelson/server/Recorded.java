package dev.keelson.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compares generated text with a file in the repository. {@code -Dkeelson.record} rewrites it. */
public final class Recorded {
  private Recorded() {}

  /** The file, by its path from the root of the repository. */
  public static Path file(String path) {
    return Path.of(System.getProperty("keelson.root")).resolve(path);
  }

  public static void assertMatches(String path, String text) throws IOException {
    if (Boolean.getBoolean("keelson.record")) {
      Files.writeString(file(path), text);
    }
    assertThat(file(path))
        .as("if the change is intended, run with -Dkeelson.record")
        .hasContent(text);
  }
}
