package dev.keelson.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The commit from which new seeds are derived. */
final class Commit {
  static final Path ROOT =
      Path.of(System.getProperty("keelson.root", ".")).toAbsolutePath().normalize();

  private static final String UNKNOWN = "unknown";

  private static @Nullable String checkedOut;

  private Commit() {}

  static synchronized String id() {
    String chosen = System.getProperty("keelson.commit");
    if (chosen != null) {
      return chosen;
    }
    if (checkedOut == null) {
      checkedOut = read().split("\\s", 2)[0];
    }
    return checkedOut;
  }

  private static String read() {
    try {
      if (Files.exists(ROOT.resolve(".git"))) {
        Process git = new ProcessBuilder("git", "-C", ROOT.toString(), "rev-parse", "HEAD").start();
        return new String(git.getInputStream().readAllBytes(), UTF_8);
      }
      // Filled in by git archive.
      Path archived = ROOT.resolve("tools/build/commit");
      return Files.exists(archived) ? Files.readString(archived) : UNKNOWN;
    } catch (IOException e) {
      return UNKNOWN; // git is not installed; the seeds are still printed
    }
  }
}
