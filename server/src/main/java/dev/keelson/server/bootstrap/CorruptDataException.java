package dev.keelson.server.bootstrap;

import dev.keelson.server.StartException;

/** The member's data is corrupt, incomplete or excluded (DK-stop). Starting again does not help. */
final class CorruptDataException extends StartException {
  static final int EXIT_CODE = 72;
  private static final long serialVersionUID = 1L;

  CorruptDataException(String message) {
    super(message);
  }

  CorruptDataException(String message, Throwable cause) {
    super(message, cause);
  }

  @Override
  public int exitCode() {
    return EXIT_CODE;
  }
}
