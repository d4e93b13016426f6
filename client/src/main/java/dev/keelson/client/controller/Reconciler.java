package dev.keelson.client.controller;

import java.util.Optional;

/**
 * Brings the actual state of one key in line with its desired state.
 *
 * @param <V> the type of the desired state
 */
@FunctionalInterface
public interface Reconciler<V> {
  /**
   * Reconciles one key. The method must be idempotent: it is called again without a change, and
   * several changes may result in one call. If it throws, it is called again after a back-off. Its
   * thread is interrupted when the controller is closed or loses the leadership. The thread is also
   * interrupted after the {@linkplain Controller.Builder#timeout timeout}, if one is set.
   *
   * @param key the key without the controller's prefix
   * @param value the latest known value, or an empty optional if the key does not exist
   */
  Result reconcile(String key, Optional<V> value, Context context) throws Exception;
}
