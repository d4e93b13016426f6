package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.PublishedAuthState;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks the caller of a stream or a waiting call again when users and roles change (AU43). It
 * remembers the user and not the token, so the expiry of a token ends nothing. Thread-safe.
 */
public final class Permit implements AutoCloseable {
  private final PublishedAuthState published;
  private final Runnable changed;
  private final PublishedAuthState.Listener listener = this::published;

  /** Null until {@link #grant}. */
  private volatile @Nullable Holder holder;

  /**
   * The caller.
   *
   * @param user empty if the caller is not identified
   * @param passwordHash at the time of the login; empty if a certificate identifies the user
   */
  private record Holder(Optional<String> user, Optional<String> passwordHash) {}

  /**
   * Creates a permit that refuses nothing until it is granted.
   *
   * @param changed runs on the apply thread when the caller may have lost a permission, and must
   *     not block
   */
  public Permit(Access access, Runnable changed) {
    this.published = access.published();
    this.changed = changed;
  }

  /**
   * Starts to follow the caller of a session, until {@link #close}. The session may be outdated
   * already, so check {@link #refusal} afterward.
   */
  public void grant(AuthSession session, Credentials credentials) {
    boolean first = holder == null;
    holder = holderOf(session, credentials);
    if (first) {
      published.addListener(listener);
    }
  }

  private static Holder holderOf(AuthSession session, Credentials credentials) {
    if (credentials.token().isEmpty()) {
      return new Holder(credentials.certificateUser(), Optional.empty());
    }
    if (session.caller() instanceof Caller.User(var name, var unused)) {
      var user = session.state().users().get(name);
      return new Holder(Optional.of(name), Optional.of(user == null ? "" : user.passwordHash()));
    }
    return new Holder(Optional.empty(), Optional.empty());
  }

  /**
   * Why the caller no longer passes a check. The result reflects every change of users and roles
   * that precedes the data that the calling thread has seen.
   */
  public Optional<EtcdError> refusal(Function<AuthSession, Optional<EtcdError>> check) {
    var state = published.announced();
    var known = holder;
    if (!state.enabled() || known == null) {
      return Optional.empty();
    }
    if (known.user.isEmpty()) {
      return Optional.of(EtcdError.USER_EMPTY);
    }
    var user = state.users().get(known.user.get());
    if (user == null) {
      return Optional.of(EtcdError.PERMISSION_DENIED);
    }
    // Hashes are salted, so this also recognizes a new user with the name of a deleted one.
    if (known.passwordHash.isPresent() && !known.passwordHash.get().equals(user.passwordHash())) {
      return Optional.of(EtcdError.INVALID_AUTH_TOKEN);
    }
    return check.apply(new AuthSession(state, new Caller.User(user.name(), state.revision())));
  }

  /** Whether a new login may overcome a refusal. */
  public static boolean needsLogin(EtcdError refusal) {
    return refusal == EtcdError.USER_EMPTY || refusal == EtcdError.INVALID_AUTH_TOKEN;
  }

  private void published(AuthState before, AuthState after) {
    var known = holder;
    if (known != null
        && after.enabled()
        && !(before.enabled() && after.hasSameAccount(known.user.orElse(""), before))) {
      changed.run();
    }
  }

  @Override
  public void close() {
    if (holder != null) {
      published.removeListener(listener);
    }
  }
}
