package dev.keelson.server.api.call;

/** What the client of one streaming call does, told on the connection's thread. */
public interface StreamReceiver<Q> {
  /** One at a time; the next comes once it is asked for by {@link StreamSink#requestMore}. */
  void message(Q request);

  /** The client will send no more; it may go on listening. */
  void halfClosed();

  /** The call is over, ended by its client or here: release everything. Called once. */
  void ended();

  /**
   * The memory that the handler, or the watch hub on its behalf, keeps. The scope asks after every
   * step.
   */
  default long stateBytes() {
    return 0;
  }

  /**
   * As {@link #stateBytes}, for results of reads that are not sent yet and that {@link #ended}
   * drops.
   */
  default long unsentBytes() {
    return 0;
  }

  /** {@link StreamSink#isWritable} has become true again; may be told more often than that. */
  void writable();

  /** Whether the client waits for changes, which a member that stands aside does not receive. */
  default boolean followsChanges() {
    return false;
  }
}
