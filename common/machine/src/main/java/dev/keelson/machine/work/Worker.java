package dev.keelson.machine.work;

/** Does rounds of work, one after the other. Thread-safe. */
public interface Worker extends AutoCloseable {
  /** Runs the first round soon. Called once. */
  void start(Round round);

  /** There is work: another round soon. Costs next to nothing while one is under way. */
  void wake();

  /**
   * Waits a little for the worker. A caller that needs its result calls this again until the result
   * is there; never called by the worker itself.
   *
   * @return false if the worker has ended, and will do nothing more
   */
  boolean awaitRound();

  /** Ends the rounds; when this returns, the last one and the end are done. */
  @Override
  void close();
}
