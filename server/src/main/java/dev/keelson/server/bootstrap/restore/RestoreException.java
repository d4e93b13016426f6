package dev.keelson.server.bootstrap.restore;

import java.io.IOException;

/** Why nothing can be made of the data, or not there; in one line for the operator. */
public final class RestoreException extends IOException {
  private static final long serialVersionUID = 1L;

  public RestoreException(String message) {
    super(message);
  }
}
