package dev.keelson.server.api.call;

import dev.keelson.server.api.call.ClientAccount.Use;

/** The memory of one owner, such as a buffer or a call, in a connection's account. Thread-safe. */
public final class MemoryReservation {
  private final ClientAccount account;
  private final Use use;

  // Guarded by this.
  private long bytes;
  private long veryLargeBytes;
  private boolean refused;
  private boolean closed;

  MemoryReservation(ClientAccount account, Use use) {
    this.account = account;
    this.use = use;
  }

  /**
   * Records how much the owner holds now, whatever the result. Has no effect after {@link #close}.
   *
   * @return false if the reservation grew although the budget is exhausted or the connection
   *     evicted: the owner should end its call instead of allocating more. Setting the same size
   *     again repeats that check.
   */
  public synchronized boolean set(long now) {
    if (closed || (now == bytes && !refused)) {
      return true;
    }
    long added = now - bytes;
    bytes = now;
    account.add(use, added);
    refused = added >= 0 && !account.admits(now);
    return !refused;
  }

  /**
   * As {@link #set}, for one request that is arriving. A very large one is also refused, and not
   * recorded, while others take the share of such requests.
   */
  public boolean setRequest(long now) {
    return setRequest(now, now);
  }

  /** As {@link #setRequest(long)}, for a request that takes more memory than its own size. */
  public synchronized boolean setRequest(long now, long requestBytes) {
    long weight = closed || VeryLargeShare.weight(requestBytes) == 0 ? 0 : now;
    if (weight != veryLargeBytes) {
      if (!account.resizeArriving(veryLargeBytes, weight)) {
        return false;
      }
      veryLargeBytes = weight;
    }
    return set(now);
  }

  /** As {@link #set}, by the difference. */
  public synchronized boolean add(long added) {
    return set(bytes + added);
  }

  /** Releases everything, permanently. */
  public synchronized void close() {
    setRequest(0);
    closed = true;
  }
}
