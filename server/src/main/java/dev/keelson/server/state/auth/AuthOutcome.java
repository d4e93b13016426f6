package dev.keelson.server.state.auth;

import dev.keelson.api.status.EtcdError;

/** The result of a command about users and roles. */
public sealed interface AuthOutcome {
  /** The command found the state as it wants it. */
  record Unchanged() implements AuthOutcome {}

  /** The command leads to another state. */
  record Changed(AuthState next, TokenEffect tokens) implements AuthOutcome {}

  /** The command created a token. */
  record LoggedIn(String user, String token) implements AuthOutcome {}

  /** The users have changed since the password was checked (AU28). */
  record Outdated() implements AuthOutcome {}

  /** The command changed nothing. */
  record Refused(EtcdError error) implements AuthOutcome {}

  /** The tokens that a change ends (AU30). */
  sealed interface TokenEffect {
    /** No tokens. */
    record None() implements TokenEffect {}

    /** All tokens of one user. */
    record EndUser(String user) implements TokenEffect {}

    /** All tokens. */
    record EndAll() implements TokenEffect {}
  }
}
