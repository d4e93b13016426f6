package dev.keelson.server.state.auth;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The users and roles that belong to the newest visible state of the store. The apply thread
 * publishes them, any thread reads.
 *
 * <p>A read takes the state first and opens its view of the store then. If {@link #isCurrent} is
 * still true after that, state and view belong together (I21). To that end a new state is announced
 * before the store shows it, and published after.
 */
public final class PublishedAuthState {
  /** Receives each published change on the apply thread. Must not block. */
  @FunctionalInterface
  public interface Listener {
    void published(AuthState before, AuthState after);
  }

  /** In the order of addition, which keeps the simulator deterministic. */
  private final Set<Listener> listeners = Collections.synchronizedSet(new LinkedHashSet<>());

  private volatile AuthState state;
  private volatile AuthState announced;

  /**
   * The oldest state that allows every caller the same as the announced one. It is the announced
   * state itself, unless authentication is off before and after: changes of users do not matter
   * then.
   */
  private volatile long samePermissionsSince;

  public PublishedAuthState(AuthState state) {
    this.state = state;
    this.samePermissionsSince = state.version();
    this.announced = state;
  }

  public AuthState current() {
    return state;
  }

  /** The newest state. It is never older than the visible state of the store. */
  public AuthState announced() {
    return announced;
  }

  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  public void removeListener(Listener listener) {
    listeners.remove(listener);
  }

  /** Whether no state with other permissions is visible, or may be by now. */
  public boolean isCurrent(AuthState judgedBy) {
    return judgedBy.version() >= samePermissionsSince;
  }

  /** The store is about to make this state visible. */
  public void announce(AuthState next) {
    if (announced.enabled() || next.enabled()) {
      samePermissionsSince = next.version();
    }
    announced = next;
  }

  /** The store has made this state visible. */
  public void publish(AuthState next) {
    var before = state;
    state = next;
    for (var listener : listeners.toArray(new Listener[0])) {
      listener.published(before, next);
    }
  }
}
