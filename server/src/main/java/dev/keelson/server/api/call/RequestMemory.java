package dev.keelson.server.api.call;

import dev.keelson.server.api.call.ClientAccount.Use;

/**
 * The memory of a unary call's parsed request. It stays charged until the call is over and no queue
 * refers to the request any more, so that cancelling a call frees nothing early. Thread-safe.
 */
final class RequestMemory {
  /** The objects of a call that outlive its stream while it is queued. */
  private static final int CALL_BYTES = 1 << 10;

  /** A lock's name is also in its key, its prefix and the watcher of the key before it. */
  private static final int COPIES_WHILE_WAITING = 4;

  private final ClientAccount account;
  private final Holding holding;

  // Guarded by this.
  private long bytes;
  private boolean inShare;
  private int references = 1;

  RequestMemory(ClientAccount account) {
    this.account = account;
    this.holding = account.holding(Use.STATE);
  }

  /** False if there is no memory for a request of this size. */
  synchronized boolean admit(long requestBytes) {
    bytes = requestBytes;
    inShare = account.admission().admitCall(bytes, account.isLight(0));
    return inShare && holding.set(CALL_BYTES + bytes);
  }

  /** After {@link #admit} has failed, tries the reserve for light clients. */
  synchronized boolean admitLight() {
    leaveShare();
    inShare = account.admission().admitCall(bytes, true);
    return inShare && holding.set(CALL_BYTES + bytes);
  }

  /**
   * The call may wait indefinitely, for a lock or a password check. It leaves the share of
   * requests, where it would keep the requests of other clients out, but still counts in the total.
   */
  synchronized void park() {
    leaveShare();
    holding.set(CALL_BYTES + COPIES_WHILE_WAITING * bytes);
  }

  /** A queue refers to the request until {@link #release}. */
  synchronized void retain() {
    references++;
  }

  synchronized void release() {
    if (--references == 0) {
      leaveShare();
      holding.close();
    }
  }

  /** Makes room for the requests of others, as when only the client can end the call. */
  synchronized void leaveShare() {
    if (inShare) {
      inShare = false;
      account.admission().releaseCall(bytes);
    }
  }
}
