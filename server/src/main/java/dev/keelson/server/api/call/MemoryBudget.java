package dev.keelson.server.api.call;

import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.api.fair.WriteQueue;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The client memory budget (MEM-bound, OV-shed). Each connection charges everything that it holds
 * to its {@link ClientAccount}, and the accounts add up here. Two shares slow clients down before
 * the total is reached: one for requests in progress, and one for responses. Near the total, {@link
 * Eviction} closes connections. Thread-safe.
 */
public final class MemoryBudget {
  /** Between two calls of {@link #tick}. */
  public static final long TICK_MILLIS = 250;

  /** Calls are counted above the bytes, so that one atomic step checks both. */
  private static final int BYTE_BITS = 40;

  private static final long BYTE_MASK = (1L << BYTE_BITS) - 1;

  /** Such a request on a light connection is admitted whatever large ones are in progress. */
  private static final int SMALL_REQUEST_BYTES = 16 << 10;

  /** The copies of a very large request in the Raft log and in the store's batch. */
  private static final int COPIES_WHILE_APPLIED = 2;

  private static final int RESULT_DECAY_FRACTION = 8;

  /** See {@link #hasDirectMemory}. */
  private static final int DIRECT_FRACTION = 3;

  /** See {@link #hasSpareResponseMemory}. */
  private static final int SPARE_FRACTION = 4;

  // Levels of use, in sixteenths of the limit.
  private static final int EVICT_DOWN_TO = 11;
  private static final int PLENTY_BELOW = 12;
  private static final int EVICT_ABOVE = 13;
  private static final int REFUSE_LARGE_ABOVE = 15;

  private final CallBudget budget;
  private final Eviction eviction = new Eviction(this);
  private final MemoryWaiters waiters = new MemoryWaiters();
  private final AtomicLong used = new AtomicLong();

  /** The part of {@link #used} that closed connections are about to release. */
  private final AtomicLong leaving = new AtomicLong();

  private final AtomicLong inbound = new AtomicLong();
  private final VeryLargeShare veryLarge;
  private final AtomicInteger streams = new AtomicInteger();
  private final AtomicLong outboundBytes = new AtomicLong();

  /** Whether a response found no memory since the last tick. */
  private volatile boolean outboundWanted;

  /** Whether a very large request was refused while it arrived, since the last tick. */
  private volatile boolean veryLargeWanted;

  /** Over the results of all connections; see {@link #expectedAfter}. */
  private final AtomicLong expectedResultBytes = new AtomicLong();

  private volatile @Nullable WriteQueue writes;

  public MemoryBudget(CallBudget budget) {
    this.budget = budget;
    this.veryLarge = new VeryLargeShare(budget);
  }

  /**
   * Opens the account of a connection.
   *
   * @param client names the connection in the log
   * @param disconnect closes the connection, later and on the connection's own thread
   */
  public ClientAccount open(Object client, Runnable disconnect) {
    var account = new ClientAccount(this, eviction, client, disconnect);
    eviction.add(account);
    return account;
  }

  // The total

  /** The bytes that all connections hold. */
  public long usedBytes() {
    return used.get();
  }

  /** The number of calls that wait for memory. */
  public int waitingCalls() {
    return waiters.size();
  }

  /** Whether nothing is charged to the total or to any share, and no call waits. */
  public boolean isUnused() {
    return (used.get()
            | leaving.get()
            | inbound.get()
            | outboundBytes.get()
            | streams.get()
            | waiters.size())
        == 0;
  }

  MemoryWaiters waiters() {
    return waiters;
  }

  public long limitBytes() {
    return budget.maxBytes();
  }

  /** The number of connections that were closed to free memory. */
  public long evictions() {
    return eviction.count();
  }

  /** Ends a call for lack of memory. A write may have been applied; clients reconnect. */
  public Status exhausted() {
    return Status.UNAVAILABLE.withDescription(exhaustedMessage());
  }

  public String exhaustedMessage() {
    return "etcdserver: client memory budget exhausted (limit %d MiB)"
        .formatted(limitBytes() >> 20);
  }

  void charge(long bytes, boolean isLeaving) {
    if (isLeaving) {
      leaving.addAndGet(bytes);
    }
    if (used.addAndGet(bytes) > level(EVICT_ABOVE) && bytes > 0 && needsEviction()) {
      eviction.freeMemory();
    } else if (bytes < 0) {
      waiters.signal();
    }
  }

  void leave(long bytes) {
    leaving.addAndGet(bytes);
  }

  boolean needsEviction() {
    return used.get() - leaving.get() > level(EVICT_ABOVE);
  }

  boolean hasEvictedEnough() {
    return used.get() - leaving.get() <= level(EVICT_DOWN_TO);
  }

  boolean hasPlentyFor(long bytes) {
    return used.get() + bytes <= level(PLENTY_BELOW);
  }

  /** As {@link #hasPlentyFor}, with a reserve of half the way to eviction. */
  boolean hasReserveFor(long bytes) {
    return used.get() + bytes <= (level(PLENTY_BELOW) + level(EVICT_ABOVE)) / 2;
  }

  /** False only while evicted connections have not released their memory yet. */
  boolean admitsGrowth(boolean large) {
    return used.get() <= (large ? level(REFUSE_LARGE_ABOVE) : budget.maxBytes());
  }

  private long level(int sixteenths) {
    return (budget.maxBytes() >> 4) * sixteenths;
  }

  /** Advances the time by which stalls are measured; called by one thread. */
  public void tick() {
    eviction.tick();
    waiters.tick();
    if (outboundWanted) {
      outboundWanted = false;
      eviction.freeResponses(budget.maxOutboundBytes());
    }
    if (veryLargeWanted) {
      veryLargeWanted = false;
      eviction.freeVeryLargeShare();
    }
  }

  // The share of requests

  /**
   * False if this call is one too many, or its request too much on top of the others.
   *
   * @param light whether its connection holds little else, and so may use the reserve
   */
  boolean admitCall(long requestBytes, boolean light) {
    if (VeryLargeShare.weight(requestBytes) > 0
        && (used.get() + COPIES_WHILE_APPLIED * requestBytes > level(REFUSE_LARGE_ABOVE)
            || !veryLarge.start(requestBytes))) {
      return false;
    }
    long load = inbound.addAndGet(oneCall(requestBytes));
    boolean exempt = light && requestBytes <= SMALL_REQUEST_BYTES;
    if (load >>> BYTE_BITS > share(budget.maxCalls(), light)
        || (!exempt && (load & BYTE_MASK) > share(budget.maxInboundBytes(), light))) {
      releaseCall(requestBytes);
      return false;
    }
    return true;
  }

  /** Whether requests in progress take half of their share. */
  public boolean isHalfFull() {
    long load = inbound.get();
    return load >>> BYTE_BITS > budget.maxCalls() / 2
        || (load & BYTE_MASK) > budget.maxInboundBytes() / 2;
  }

  /** Names the queue that knows which flows fill the share of requests. */
  public void writesWaitIn(WriteQueue queue) {
    writes = queue;
  }

  /** Whether a request may use the reserve although its connection is busy. */
  boolean isLight(Flow flow, long requestBytes) {
    var queue = writes;
    return queue != null && queue.isLight(flow, requestBytes);
  }

  void releaseCall(long requestBytes) {
    inbound.addAndGet(-oneCall(requestBytes));
    if (VeryLargeShare.weight(requestBytes) > 0) {
      veryLarge.finish(requestBytes);
    }
  }

  /** See {@link VeryLargeShare#resizeArriving}. */
  boolean resizeArriving(long before, long now) {
    boolean admitted = veryLarge.resizeArriving(before, now);
    if (!admitted) {
      veryLargeWanted = true;
    }
    return admitted;
  }

  /** False if there are as many streams already as there may be calls. */
  boolean admitStream(boolean light) {
    if (streams.incrementAndGet() > share(budget.maxCalls(), light)) {
      streams.decrementAndGet();
      return false;
    }
    return true;
  }

  void releaseStream() {
    streams.decrementAndGet();
  }

  /** The most memory that the objects of one parsed request may take. */
  public long maxParsedBytes() {
    return budget.maxInboundBytes();
  }

  /** The reserve keeps one busy connection from locking out all others. */
  private static long share(long limit, boolean withReserve) {
    return withReserve ? limit + limit / 4 : limit;
  }

  private static long oneCall(long requestBytes) {
    return (1L << BYTE_BITS) + requestBytes;
  }

  // The share of responses

  /** Memory for the result of one range read, until it is closed. */
  CallReadMemory readMemory() {
    return new CallReadMemory(this, unused -> false);
  }

  /**
   * Reserves memory for a response that is being read; false if there is none.
   *
   * @param beyondShare whether the share of responses may be exceeded
   */
  boolean admitAnswerPart(long bytes, boolean beyondShare) {
    if (outboundBytes.addAndGet(bytes) > budget.maxOutboundBytes() && !beyondShare) {
      outboundWanted = true;
    } else if (admitsGrowth(true)) {
      charge(bytes, false);
      return true;
    }
    outboundBytes.addAndGet(-bytes);
    return false;
  }

  void releaseAnswerPart(long bytes) {
    outboundBytes.addAndGet(-bytes);
    charge(-bytes, false);
  }

  /** What a connection's first write that returns values is assumed to return; 0 if little. */
  long expectedResultBytes() {
    return expectedResultBytes.get();
  }

  /** Records the size of the response to such a write. */
  void resultSeen(long bytes) {
    if (bytes > ClientAccount.SMALL_BYTES || expectedResultBytes.get() > 0) {
      expectedResultBytes.accumulateAndGet(bytes, MemoryBudget::expectedAfter);
    }
  }

  /** Follows large results at once, and forgets them over some dozen small ones. */
  static long expectedAfter(long expected, long resultBytes) {
    long next = Math.max(resultBytes, expected - expected / RESULT_DECAY_FRACTION);
    return next > ClientAccount.SMALL_BYTES ? next : 0;
  }

  /** The size of the share, and so of the largest response that is not streamed. */
  public long maxOutboundBytes() {
    return budget.maxOutboundBytes();
  }

  /** How long a call waits for the memory of its response. */
  long memoryTimeoutMillis() {
    return budget.memoryTimeoutMillis();
  }

  public StreamingLimits streaming() {
    return budget.streaming();
  }

  /** Whether a response may take this much more memory only to save time. */
  boolean hasSpareResponseMemory(long bytes) {
    return outboundBytes.get() + bytes <= budget.maxOutboundBytes() / SPARE_FRACTION;
  }

  /**
   * Whether a response may be encoded into direct memory, which saves a copy. That memory adds to
   * the size of the process however little of the heap is in use, so a backlog waits on the heap.
   */
  public boolean hasDirectMemory() {
    return outboundBytes.get() <= budget.maxOutboundBytes() / DIRECT_FRACTION;
  }

  boolean hasOutboundMemory() {
    return hasOutboundMemory(1);
  }

  boolean hasOutboundMemory(long bytes) {
    if (outboundBytes.get() + bytes <= budget.maxOutboundBytes()) {
      return true;
    }
    outboundWanted = true;
    return false;
  }

  void chargeOutbound(long bytes) {
    outboundBytes.addAndGet(bytes);
    if (bytes < 0) {
      waiters.signal();
    }
  }
}
