package dev.keelson.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Compares generated text with a file in the repository. {@code -Dkeelson.rewrite=true} rewrites
 * it.
 */
public final class Recorded {
  private Recorded() {}

  /** The file, by its path from the root of the repository. */
  private static Path file(String path) {
    return Path.of(System.getProperty("keelson.root")).resolve(path);
  }

  /**
   * Compares the part of a page between the comments {@code <!-- NAME -->} and {@code <!-- end
   * -->}.
   */
  public static void assertSection(String path, String name, String text) throws IOException {
    String page = Files.readString(file(path));
    String start = "<!-- " + name + " -->\n";
    assertThat(page).contains(start);
    int from = page.indexOf(start) + start.length();
    assertMatches(
        path, page.substring(0, from) + text + page.substring(page.indexOf("<!-- end -->", from)));
  }

  public static void assertMatches(String path, String text) throws IOException {
    if (Boolean.getBoolean("keelson.rewrite")) {
      Files.writeString(file(path), text);
    }
    assertThat(file(path))
        .as("if the change is intended, run with -Dkeelson.rewrite=true")
        .hasContent(text);
  }
}
