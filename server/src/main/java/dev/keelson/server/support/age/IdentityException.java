package dev.keelson.server.support.age;

import java.io.IOException;

/** Data is encrypted, and the identity that decrypts it was not given. */
public final class IdentityException extends IOException {
  private static final long serialVersionUID = 1L;

  IdentityException(String message) {
    super(message);
  }
}
