package dev.keelson.server.replication.replica;

import dev.keelson.api.status.EtcdError;

/** How something that was waited for ended. */
public sealed interface Outcome<T> {

  /** It came about. */
  record Success<T>(T value) implements Outcome<T> {}

  /** It did not, or that is unknown: the error's class says which (ER-class). */
  record Failure<T>(EtcdError error) implements Outcome<T> {}
}
