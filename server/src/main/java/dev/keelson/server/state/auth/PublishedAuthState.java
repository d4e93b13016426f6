package dev.keelson.server.state.auth;

/**
 * The users and roles that belong to the newest visible state of the store. The apply thread
 * publishes them, any thread reads.
 *
 * <p>A read takes the state first and opens its view of the store then. If {@link #isCurrent} is
 * still true after that, state and view belong together (I21). To that end a new state is announced
 * before the store shows it, and published after.
 */
public final class PublishedAuthState {
  private volatile AuthState state;

  /**
   * The oldest state that allows every caller the same as the announced one. It is the announced
   * state itself, unless authentication is off before and after: changes of users do not matter
   * then.
   */
  private volatile long samePermissionsSince;

  /** Whether authentication is on in the announced state. Apply thread only. */
  private boolean enabled;

  public PublishedAuthState(AuthState state) {
    this.state = state;
    this.samePermissionsSince = state.version();
    this.enabled = state.enabled();
  }

  public AuthState current() {
    return state;
  }

  /** Whether no state with other permissions is visible, or may be by now. */
  public boolean isCurrent(AuthState judgedBy) {
    return judgedBy.version() >= samePermissionsSince;
  }

  /** The store is about to make this state visible. */
  public void announce(AuthState next) {
    if (enabled || next.enabled()) {
      samePermissionsSince = next.version();
    }
    enabled = next.enabled();
  }

  /** The store has made this state visible. */
  public void publish(AuthState next) {
    state = next;
  }
}
