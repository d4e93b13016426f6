package dev.keelson.server.bootstrap.recovery;

import java.io.IOException;

/** Why a cluster is not recovered with this data, in one line for the operator. */
public final class RecoveryException extends IOException {
  private static final long serialVersionUID = 1L;

  RecoveryException(String message) {
    super(message);
  }
}
