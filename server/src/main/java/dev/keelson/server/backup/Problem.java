package dev.keelson.server.backup;

import dev.keelson.etcd.bolt.BoltException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/**
 * Something that is wrong with a backup location or a snapshot file.
 *
 * @param file the name of the affected file; empty if the problem is not in one file
 * @param harmless whether this also occurs in normal operation, such as after a crash
 */
public record Problem(String file, String description, boolean harmless) {
  private static final String UNREADABLE = "cannot be read";

  /** A harmless problem that is not in one file. */
  static Problem warning(String description) {
    return new Problem("", description, true);
  }

  static Problem unusable(String file, IOException cause) {
    String description =
        switch (cause) {
          case BoltException corrupt -> "is corrupt (" + corrupt.reason() + ")";
          case NoSuchFileException unused -> "does not exist";
          case AccessDeniedException unused -> UNREADABLE + " (permission denied)";
          default -> UNREADABLE + " (" + cause.getMessage() + ")";
        };
    return new Problem(file, description, false);
  }

  /** Such a problem may be temporary, and says nothing about the content of the file. */
  boolean isReadError() {
    return description.startsWith(UNREADABLE);
  }

  /** One line for the operator. */
  public String line() {
    return file.isEmpty() ? description : file + " " + description;
  }
}
