package dev.keelson.server.state.apply;

import dev.keelson.api.command.AuthCommand;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.state.auth.AuthChanges;
import dev.keelson.server.state.auth.AuthCodec;
import dev.keelson.server.state.auth.AuthOutcome;
import dev.keelson.server.state.auth.AuthOutcome.TokenEffect;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.PublishedAuthState;
import dev.keelson.server.state.auth.TokenFollower;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoreContent;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Users, roles and permissions. They are kept in the store, so that they survive restarts and are
 * part of snapshots (AU1). The apply thread changes them. Other threads see them through {@link
 * #published}, from the moment the batch is visible.
 */
public final class AuthRegister {
  /** Bounds all users and roles together. */
  private static final int MAX_BYTES = 16 << 20;

  private static final Logger log = LoggerFactory.getLogger(AuthRegister.class);
  private static final Bytes KEY = Bytes.wrap("auth".getBytes(StandardCharsets.UTF_8));

  private final PublishedAuthState published;
  private AuthState state;
  private volatile TokenFollower tokens = new TokenFollower.Ignored();

  private AuthRegister(AuthState state) {
    this.state = state;
    this.published = new PublishedAuthState(state);
  }

  static AuthRegister load(MvccStore store) {
    return new AuthRegister(read(store));
  }

  /** Writes users and roles that another store had into the open batch. */
  static void write(MvccStore store, AuthState imported) {
    store.putMeta(KEY, AuthCodec.encode(imported));
  }

  /** The users and roles of a copy. */
  public static AuthState of(StoreContent content) {
    return decode(content.meta(KEY));
  }

  /** Decodes a record of the store; empty if its key is not that of users and roles. */
  public static Optional<AuthState> ofMeta(Bytes key, Optional<Bytes> value) {
    return key.equals(KEY) ? Optional.of(decode(value)) : Optional.empty();
  }

  private static AuthState read(MvccStore store) {
    return decode(store.getMeta(KEY));
  }

  private static AuthState decode(Optional<Bytes> stored) {
    return stored.map(AuthCodec::decode).orElse(AuthState.INITIAL);
  }

  /** The state that other threads see. */
  public PublishedAuthState published() {
    return published;
  }

  /** Sets the follower of tokens; called before anything is applied. */
  public void listen(TokenFollower follower) {
    tokens = follower;
  }

  /** The state that the next command finds. Apply thread only. */
  AuthState state() {
    return state;
  }

  ApplyResult apply(
      MvccStore store, AuthCommand command, Caller caller, LogPosition entry, long revision) {
    return switch (AuthChanges.apply(state, command, caller, entry.index())) {
      case AuthOutcome.Unchanged() -> new ApplyResult.AuthDone(revision);
      case AuthOutcome.Refused(var error) -> new ApplyResult.Refused(error);
      case AuthOutcome.Outdated() -> new ApplyResult.LoginOutdated();
      case AuthOutcome.LoggedIn(var user, var token) -> {
        tokens.issued(user, token);
        yield new ApplyResult.LoggedIn(revision, token);
      }
      case AuthOutcome.Changed(var next, var effect) -> {
        var encoded = AuthCodec.encode(next);
        if (encoded.length() > MAX_BYTES) {
          yield new ApplyResult.Refused(EtcdError.REQUEST_TOO_LARGE);
        }
        store.putMeta(KEY, encoded);
        state = next;
        tokens.ended(effect);
        log.info(AuthChangeLog.of(command, next)); // AU42: names, never passwords
        yield new ApplyResult.AuthDone(revision);
      }
    };
  }

  /** Called before the store makes the applied batch visible. */
  void announce() {
    if (published.current() != state) {
      published.announce(state);
    }
  }

  /** Called once the applied batch is visible. */
  void publish() {
    if (published.current() != state) {
      published.publish(state);
    }
  }

  /**
   * Loads the state of a newly installed snapshot; {@link #publish} follows once its store is in
   * use.
   */
  void reload(MvccStore store, boolean skipsEntries) {
    state = read(store);
    if (skipsEntries) { // they may have ended some tokens, and it is unknown which
      tokens.ended(new TokenEffect.EndAll());
    }
    announce();
  }
}
