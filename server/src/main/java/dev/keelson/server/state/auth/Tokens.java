package dev.keelson.server.state.auth;

import dev.keelson.api.status.EtcdError;

/** Authenticates tokens and issues new ones. Thread-safe. */
public interface Tokens {
  /** The result of a token's check. */
  sealed interface Verdict {
    /** The token is valid. */
    record Known(Caller.User caller) implements Verdict {}

    /** The token is not valid. */
    record Unknown() implements Verdict {}

    /** The token may become valid once this member has applied the entry that made it (AU30). */
    record NotYet() implements Verdict {}
  }

  /** How a user gets a token after its password was found right. */
  sealed interface Issue {
    /** Through an entry in the log. The token is this prefix and the entry's index. */
    record ThroughLog(String prefix) implements Issue {}

    /** At once. */
    record Ready(String token) implements Issue {}

    /** This member cannot issue tokens. */
    record Refused(EtcdError error) implements Issue {}
  }

  /**
   * Checks a token.
   *
   * @param state the present users and roles
   * @param appliedIndex this member's, read before or after that state
   */
  Verdict judge(String token, AuthState state, long appliedIndex);

  /**
   * Issues a token.
   *
   * @param revision of the users and roles when the password was checked
   */
  Issue issue(String user, long revision);

  /** The receiver of tokens that the log creates and ends. */
  TokenFollower follower();
}
