package dev.keelson.server.state.auth;

import dev.keelson.server.state.auth.AuthOutcome.TokenEffect;

/** Receives the tokens that the log creates and ends, on the apply thread. Must not block. */
public interface TokenFollower {
  /** An entry created a token. */
  void issued(String user, String token);

  /** An entry ended tokens. */
  void ended(TokenEffect effect);

  /** Ignores them: signed tokens are not in the log. */
  record Ignored() implements TokenFollower {
    @Override
    public void issued(String user, String token) {}

    @Override
    public void ended(TokenEffect effect) {}
  }
}
