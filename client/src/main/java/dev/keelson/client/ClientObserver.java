package dev.keelson.client;

/**
 * Receives client events for metrics and tracing. Methods are called on the threads that do the
 * client's work, so implementations must be thread-safe and fast, and must not block or throw.
 */
public interface ClientObserver {
  /** An observer that ignores all events. */
  ClientObserver NONE = new ClientObserver() {};

  /**
   * Called on the caller's thread when a call starts.
   *
   * @param method the full gRPC method name, such as {@code etcdserverpb.KV/Put}
   * @return the observation to notify when the call completes
   */
  default Observation callStarted(String method) {
    return report -> {};
  }

  /**
   * Called when the watch stream has failed and the given number of watches resume on a new stream.
   */
  default void watchersResumed(int watchers) {}

  /** Called when a lease that the client was keeping alive is lost. */
  default void leaseLost(long lease) {}

  /** Called when the controller of a prefix starts to reconcile, such as after each election. */
  default ControllerObservation controllerStarted(String prefix) {
    return ControllerObservation.NONE;
  }

  /** Returns an observer that notifies this observer and then the given one. */
  default ClientObserver andThen(ClientObserver second) {
    ClientObserver first = this;
    return new ClientObserver() {
      @Override
      public Observation callStarted(String method) {
        Observation one = first.callStarted(method);
        Observation other = second.callStarted(method);
        return report -> {
          one.ended(report);
          other.ended(report);
        };
      }

      @Override
      public void watchersResumed(int watchers) {
        first.watchersResumed(watchers);
        second.watchersResumed(watchers);
      }

      @Override
      public void leaseLost(long lease) {
        first.leaseLost(lease);
        second.leaseLost(lease);
      }

      @Override
      public ControllerObservation controllerStarted(String prefix) {
        return first.controllerStarted(prefix).andThen(second.controllerStarted(prefix));
      }
    };
  }

  /** Receives the outcome of one call. */
  @FunctionalInterface
  interface Observation {
    /** Called exactly once, when the call completes. */
    void ended(CallReport report);
  }
}
