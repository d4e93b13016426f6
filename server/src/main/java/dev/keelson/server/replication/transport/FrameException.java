package dev.keelson.server.replication.transport;

import java.io.IOException;

/** Received bytes are no valid frame. The connection is closed; nothing else is disturbed. */
final class FrameException extends IOException {
  private static final long serialVersionUID = 1L;

  FrameException(String message) {
    super(message);
  }
}
