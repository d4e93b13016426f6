package dev.keelson.server.lease;

import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.replication.transport.LeaseMessages;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * What the parts of the lease thread share.
 *
 * @param owner runs a completion on the lease thread, in the order of the calls
 * @param clock monotonic, from near 0 on
 * @param requestTimeoutNanos how long a request may wait for its answer (L8)
 */
record LeaseContext(
    Replica replica,
    LeaseMessages leaseMessages,
    Executor owner,
    LongSupplier clock,
    long requestTimeoutNanos,
    Counters counters) {

  /**
   * Counts since the start.
   *
   * @param questions requests of clients that wait for an answer
   */
  record Counters(
      LongAdder questions,
      LongAdder granted,
      LongAdder revoked,
      LongAdder renewed,
      LongAdder expired) {
    Counters() {
      this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }
  }

  long now() {
    return clock.getAsLong();
  }

  long deadlineNanos() {
    return now() + requestTimeoutNanos;
  }
}
