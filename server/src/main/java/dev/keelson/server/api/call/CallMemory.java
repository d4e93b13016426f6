package dev.keelson.server.api.call;

import dev.keelson.server.api.call.ClientAccount.Use;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one call has charged. Buffers are released when the call ends. The rest stays
 * charged until no queue refers to the call, so canceling frees nothing early. Thread-safe.
 */
final class CallMemory {
  /** The objects of a call and its handler. ClientMemoryEstimateTest measures such estimates. */
  private static final int CALL_BYTES = 1_152;

  /** The timers and the watch stream of a call that waits. */
  private static final int WAITING_BYTES = 1 << 10;

  /** A lock's name is also in its key, its prefix and the watcher of the key before it. */
  private static final int COPIES_WHILE_WAITING = 4;

  /** A message that has arrived but is not parsed yet. */
  final MemoryReservation input;

  /** The call and its parsed requests. */
  final MemoryReservation requests;

  /** A large response, until it is encoded. */
  final MemoryReservation building;

  /** Responses that wait for the client. */
  final MemoryReservation output;

  private final ClientAccount account;

  /** One for the open call, and one for each queue that refers to it. */
  private final AtomicInteger references = new AtomicInteger(1);

  // Guarded by this.
  private long requestBytes;
  private boolean inRequestShare;

  // Written on the connection's thread, before the call ends.
  private boolean countsAsStream;
  private @Nullable MemoryReservation handler;
  private long handlerBytes;
  private long unsentBytes;

  CallMemory(ClientAccount account) {
    this.account = account;
    this.input = account.reservation(Use.INPUT);
    this.requests = account.reservation(Use.STATE);
    this.building = account.reservation(Use.BUILDING);
    this.output = account.reservation(Use.OUTPUT);
  }

  /**
   * False if there is no memory for a unary request of this size.
   *
   * @param light whether it may use the reserve for clients that hold little
   */
  synchronized boolean admitRequest(long bytes, boolean light) {
    leaveRequestShare();
    requestBytes = bytes;
    inRequestShare = account.memoryBudget().admitCall(bytes, light);
    return inRequestShare && requests.set(CALL_BYTES + bytes);
  }

  /** False if there are too many streams, or there is no memory for another one. */
  boolean admitStream() {
    countsAsStream = account.memoryBudget().admitStream(account.isLight(0));
    return countsAsStream && requests.set(CALL_BYTES);
  }

  /** Charges what the handler of a stream reports. */
  void setHandler(long state, long unsent) {
    if (state != handlerBytes) {
      handler = handler == null ? account.reservation(Use.STATE) : handler;
      handler.set(state);
      handlerBytes = state;
    }
    if (unsent != unsentBytes) {
      output.set(unsent);
      unsentBytes = unsent;
    }
  }

  /** The call may wait indefinitely, as for a lock, so it must not keep other requests out. */
  synchronized void park() {
    leaveRequestShare();
    requests.set(CALL_BYTES + WAITING_BYTES + COPIES_WHILE_WAITING * requestBytes);
  }

  /** The request still counts in the total. */
  synchronized void leaveRequestShare() {
    if (inRequestShare) {
      inRequestShare = false;
      account.memoryBudget().releaseCall(requestBytes);
    }
  }

  /** False if everything is already released. Otherwise {@link #release} must follow. */
  boolean retain() {
    return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  /** Whether a queue refers to the open call. */
  boolean isQueued() {
    return references.get() > 1;
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      leaveRequestShare();
      requests.close();
      building.close();
      if (handler != null) {
        handler.close();
      }
    }
    // This may have been a place in the read queue, or the end of a call that waits.
    account.memoryBudget().waiters().signal();
  }

  /** Called once, when the call ends. */
  void releaseBuffers() {
    input.close();
    output.close();
    if (countsAsStream) {
      account.memoryBudget().releaseStream();
    }
  }
}
