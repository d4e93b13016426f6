package dev.keelson.server.config;

import java.nio.file.InvalidPathException;

/** Explains to the operator why a text is no valid path on this machine. */
public final class PathRefusal {
  private static final int LAST_ASCII = 127;

  private PathRefusal() {}

  /** The reason, to be put behind the flag and its value. */
  public static String reason(InvalidPathException refused) {
    boolean ascii = refused.getInput().chars().allMatch(c -> c <= LAST_ASCII);
    return ascii
        ? "is not a valid path"
        : "contains characters that the current locale cannot encode; set LC_ALL=C.UTF-8";
  }
}
