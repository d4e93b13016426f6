package dev.keelson.server.support.values;

import java.io.IOException;

/** A value is malformed or exceeds a limit. The message never quotes the value. */
final class UndecodableException extends IOException {
  private static final long serialVersionUID = 1;

  UndecodableException(String reason) {
    super(reason);
  }
}
