package dev.keelson.server.api.call;

/** Receives the unexpected exceptions of calls. Thread-safe. */
@FunctionalInterface
public interface CallFailures {
  void callFailed(String method, Throwable cause);
}
