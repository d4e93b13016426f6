package dev.keelson.server.api.call;

import static dev.keelson.server.support.LargeValueTurn.VERY_LARGE_BYTES;

/**
 * The part of the client memory budget for very large requests, which the member holds several
 * times on their way to the store and the watchers. A single one may exceed it. Thread-safe.
 */
final class VeryLargeShare {
  private static final int BUDGET_FRACTION = 10;

  private final long maxBytes;

  // Guarded by this.
  private long arriving;
  private long inProgress;

  VeryLargeShare(CallBudget budget) {
    this.maxBytes = budget.maxBytes() / BUDGET_FRACTION;
  }

  /** What a request of this size counts here. */
  static long weight(long bytes) {
    return bytes > VERY_LARGE_BYTES ? bytes : 0;
  }

  /** Changes the weight of a request that is arriving; false, and no change, if it cannot grow. */
  synchronized boolean resizeArriving(long before, long now) {
    long others = arriving - before + inProgress;
    if (now > before && others > 0 && others + now > maxBytes) {
      return false;
    }
    arriving += now - before;
    return true;
  }

  /** A request that has arrived does not yield to those that are still arriving. */
  synchronized boolean start(long bytes) {
    if (inProgress > 0 && inProgress + bytes > maxBytes) {
      return false;
    }
    inProgress += bytes;
    return true;
  }

  synchronized void finish(long bytes) {
    inProgress -= bytes;
  }
}
