package dev.keelson.client.controller;

import dev.keelson.client.Bytes;

/**
 * Thrown by {@link Context#run} if the reconciled key has changed since it was read. Nothing was
 * written. Let the exception propagate, and the controller reconciles the new value.
 */
public final class ConflictException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ConflictException(Bytes key) {
    super(key + " has changed since it was read");
  }
}
