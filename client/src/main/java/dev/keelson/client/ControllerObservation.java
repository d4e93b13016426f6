package dev.keelson.client;

import java.time.Duration;

/**
 * Receives the events of one controller during one period of leadership.
 *
 * @see ClientObserver#controllerStarted
 */
public interface ControllerObservation {
  /** An observation that ignores all events. */
  ControllerObservation NONE = new ControllerObservation() {};

  /** How a call of a reconciler has ended. Except after a success, the key is retried. */
  enum Outcome {
    SUCCESS,
    /** The key was changed during the call. */
    CONFLICT,
    FAILURE,
    TIMEOUT
  }

  /** Called when the number of keys that wait or are being reconciled changes by this amount. */
  default void queued(int change) {}

  /** Called after each call of the reconciler. */
  default void reconciled(Outcome outcome, Duration duration) {}

  /** Returns an observation that notifies this observation and then the given one. */
  default ControllerObservation andThen(ControllerObservation second) {
    ControllerObservation first = this;
    return new ControllerObservation() {
      @Override
      public void queued(int change) {
        first.queued(change);
        second.queued(change);
      }

      @Override
      public void reconciled(Outcome outcome, Duration duration) {
        first.reconciled(outcome, duration);
        second.reconciled(outcome, duration);
      }
    };
  }
}
