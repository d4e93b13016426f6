package dev.keelson.server.admin;

import java.io.IOException;

/** A data directory that only a salvage can read. The message offers that command. */
public final class CorruptDirectoryException extends IOException {
  public static final String ADVICE =
      "To save the readable keys, run `keelson snapshot salvage DATA_DIR FILE`.";

  private static final long serialVersionUID = 1;

  CorruptDirectoryException(String problem) {
    super(problem.replaceFirst("\\.$", "") + ". " + ADVICE);
  }
}
