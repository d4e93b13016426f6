package dev.keelson.server.datadir;

import java.io.IOException;

/** Why a cluster cannot be recovered from this data, in one line for the operator. */
public final class RecoveryException extends IOException {
  private static final long serialVersionUID = 1L;

  public RecoveryException(String message) {
    super(message);
  }
}
