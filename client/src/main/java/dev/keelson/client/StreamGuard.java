package dev.keelson.client;

/**
 * Moves a stream away from a member that does not respond. A member that has lost its leader or
 * stops serving ends its streams itself. Thread-safe.
 */
final class StreamGuard implements Failover.Traffic {
  private final Calls calls;
  private final Link link;
  private final Runnable leave;
  private volatile boolean waiting;
  private volatile long waitingSince;
  private volatile boolean established;

  /**
   * @param leave ends the stream, on the loop
   */
  StreamGuard(Calls calls, Link link, Runnable leave) {
    this.calls = calls;
    this.link = link;
    this.leave = leave;
  }

  void start() {
    calls.failover().add(this);
  }

  /** Records that a response is due. */
  void expect() {
    if (!waiting) {
      waitingSince = calls.loop().nanoTime();
      waiting = true;
      calls.failover().wake();
    }
  }

  /** Records a response, and whether another one is due. */
  void heard(boolean moreIsDue) {
    established = true;
    waiting = false;
    if (moreIsDue) {
      expect();
    }
  }

  void stop() {
    calls.failover().remove(this);
  }

  @Override
  public boolean review(long now) {
    if (waiting && now - waitingSince >= Link.STALL_NANOS) {
      link.stalled(now);
    }
    // Resuming a stream has a cost, so an established one outlasts a short pause of its member.
    boolean lost =
        link.isDrained() || (established ? link.state() == Link.State.DOWN : link.isBad());
    if (lost && calls.pool().healthyExcept(other -> other == link) != null) {
      stop();
      leave.run();
      return false;
    }
    return waiting || lost || link.isChecking() || link.state() == Link.State.DOUBTED;
  }
}
