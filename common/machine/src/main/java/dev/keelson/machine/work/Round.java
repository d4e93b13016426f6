package dev.keelson.machine.work;

/**
 * What a {@link Worker} does, again and again. The worker owns it: all its methods are called by
 * one thread, one after the other, until {@link #end} or {@link #failed}, the last of them.
 */
public interface Round {
  /** Returned by {@link #run} where only a wake-up leads to more work. */
  long WHEN_WOKEN = Long.MAX_VALUE;

  /** After a round with so many items more are likely on their way. */
  int BUSY_BATCH = 4;

  /**
   * Does what has gathered, without waiting for more.
   *
   * @return nanoseconds after which it wants to run again, woken or not; 0 for at once
   */
  long run();

  /**
   * Whether there is work: asked before the worker sleeps, so that no wake-up is missed. A round
   * that is woken with {@link Worker#wake} must override this.
   */
  default boolean hasWork() {
    return false;
  }

  /**
   * Whether other threads should run before a round: they may have more work for it. Only under
   * load: on a busy machine a single request would wait for the time slices of other programs.
   */
  default boolean gathersLoad() {
    return false;
  }

  /**
   * A count that keeps changing while a long round makes progress. Unlike the other methods, it may
   * be called by any thread.
   */
  default long steps() {
    return 0;
  }

  /** The worker was closed: what must be done before it ends. */
  default void end() {}

  /** The worker has ended, as a round or the end could not be done. */
  void failed(Throwable cause);
}
