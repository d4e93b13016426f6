package dev.keelson.server.state.apply;

import java.util.concurrent.atomic.LongAdder;

/** Measures of the state comparison. Counted on the apply thread, read on any. */
public final class ComparisonMeasures {
  private final LongAdder different = new LongAdder();
  private volatile long agreedIndex;

  void agreed(long index) {
    agreedIndex = index;
  }

  void differed() {
    different.increment();
  }

  /** The last index at which another member's claim equalled this member's hash; 0 if none. */
  public long agreedIndex() {
    return agreedIndex;
  }

  /** Claims that differed from this member's hash. */
  public long different() {
    return different.sum();
  }
}
