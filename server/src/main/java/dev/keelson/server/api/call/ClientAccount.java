package dev.keelson.server.api.call;

import io.grpc.Attributes;
import io.grpc.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The memory that one client connection holds (MEM-bound). Each owner of memory reports it through
 * a {@link MemoryReservation}. Thread-safe, except where a method says otherwise.
 */
public final class ClientAccount {
  /** Set on every connection when it is accepted. */
  public static final Attributes.Key<ClientAccount> KEY = Attributes.Key.create("client-account");

  /** A buffer or message up to this size is small, and so is an account. */
  public static final int SMALL_BYTES = 64 << 10;

  /** The budget is charged in steps of this size, so that small calls rarely touch its counters. */
  private static final long STEP_BYTES = 8 << 10;

  /** A connection that holds no more than this may use the reserve of the shares. */
  private static final long LIGHT_BYTES = 256 << 10;

  /** Flags {@link #held}, so that one atomic step both adds bytes and learns who is charged. */
  private static final long CLOSED = 1L << 62;

  /** A backlog is stalled until the client moves this fraction of it. */
  private static final int PROGRESS_FRACTION = 16;

  /** The fraction of the share of responses that a client without a backlog always gets. */
  private static final int ALLOWANCE_FRACTION = 16;

  private static final long NO_RESULT_YET = -1;

  private final MemoryBudget memoryBudget;
  private final Eviction eviction;
  private final Object client;
  private final Runnable disconnect;
  private final AtomicLong held = new AtomicLong();
  private final Backlog input = new Backlog();
  private final Backlog output = new Backlog();
  private final AtomicLong veryLargeInput = new AtomicLong();
  private final AtomicLong building = new AtomicLong();
  private final AtomicLong expectedResult = new AtomicLong(NO_RESULT_YET);
  private volatile long activeTick;

  /** See {@link #holdUntilUnused}. */
  private final AtomicLong lastBytes = new AtomicLong();

  // Confined to the connection's thread.
  private final SequencedSet<Consumer<Status>> listeners = new LinkedHashSet<>();
  private boolean decoded;

  /** What held memory waits for. */
  public enum Use {
    /** The connection, its calls and their parsed requests. */
    STATE,
    /** Requests that the client has not finished, or that wait for their turn. */
    INPUT,
    /** Responses that the member is still building; the client is not to blame for the wait. */
    BUILDING,
    /** Responses that the client has not read. */
    OUTPUT
  }

  ClientAccount(MemoryBudget memoryBudget, Eviction eviction, Object client, Runnable disconnect) {
    this.memoryBudget = memoryBudget;
    this.eviction = eviction;
    this.client = client;
    this.disconnect = disconnect;
    this.activeTick = eviction.now();
  }

  /** An empty reservation. */
  public MemoryReservation reservation(Use use) {
    return new MemoryReservation(this, use);
  }

  public MemoryBudget memoryBudget() {
    return memoryBudget;
  }

  void add(Use use, long bytes) {
    if (use == Use.INPUT) {
      input.add(bytes);
    } else if (use == Use.BUILDING) {
      building.addAndGet(bytes);
      memoryBudget.chargeOutbound(bytes);
    } else if (use == Use.OUTPUT) {
      long after = output.add(bytes);
      long steps = after / STEP_BYTES - (after - bytes) / STEP_BYTES;
      if (steps != 0) {
        memoryBudget.chargeOutbound(steps * STEP_BYTES);
      }
    }
    long state = held.addAndGet(bytes);
    long after = state & ~CLOSED;
    long charged = roundedUp(after) - roundedUp(after - bytes);
    if (charged != 0) {
      memoryBudget.charge(charged, state >= CLOSED);
    }
    if (state > CLOSED && lastBytes.compareAndSet(after, 0)) {
      add(Use.STATE, -after);
    }
  }

  /**
   * Charges the objects of the connection until it is closed and nothing else is charged, because
   * calls in queues still refer to them. Called once, while another reservation is not empty.
   */
  void holdUntilUnused(long bytes) {
    add(Use.STATE, bytes);
    lastBytes.set(bytes);
  }

  /** See {@link VeryLargeShare#resizeArriving}. */
  boolean resizeArriving(long before, long now) {
    boolean admitted = memoryBudget.resizeArriving(before, now);
    if (admitted) {
      veryLargeInput.addAndGet(now - before);
    }
    return admitted;
  }

  boolean hasVeryLargeInput() {
    return veryLargeInput.get() > 0;
  }

  private static long roundedUp(long bytes) {
    return (bytes + STEP_BYTES - 1) & -STEP_BYTES;
  }

  /** Whether a reservation may grow to this size. Small connections are served to the last. */
  boolean admits(long reservedBytes) {
    long state = held.get();
    return state <= SMALL_BYTES
        || (state < CLOSED && memoryBudget.admitsGrowth(reservedBytes > SMALL_BYTES));
  }

  /** Whether the connection holds little besides these bytes. */
  boolean isLight(long exceptBytes) {
    return held.get() - exceptBytes <= LIGHT_BYTES;
  }

  /** Whether a response of this size may be built now. */
  boolean hasResponseMemory(long bytes) {
    return isEntitledTo(bytes) || memoryBudget.hasOutboundMemory();
  }

  /** Records the size of the response to a write that returns values. */
  void resultSeen(long bytes) {
    memoryBudget.resultSeen(bytes);
    if (bytes > SMALL_BYTES || expectedResult.get() != 0) {
      expectedResult.accumulateAndGet(bytes, MemoryBudget::expectedAfter);
    }
  }

  /**
   * What the next such write is assumed to return. The results of other connections count only
   * until this one has had its own, and as one value at most, because a reservation delays this
   * connection and can get it closed.
   */
  long expectedResultBytes(long maxValueBytes) {
    long own = expectedResult.get();
    return own == NO_RESULT_YET ? Math.min(memoryBudget.expectedResultBytes(), maxValueBytes) : own;
  }

  /** As {@link #hasResponseMemory}, with a reserve for connections without large results. */
  boolean hasResultMemory(long bytes) {
    return hasResponseMemory(bytes)
        || (expectedResult.get() <= 0 && isModest(bytes) && memoryBudget.hasReserveFor(bytes));
  }

  /** Beyond the share, a connection gets one reservation at a time, to leave memory for others. */
  boolean mayReserveResult(long bytes) {
    return building.get() == 0 ? hasResultMemory(bytes) : memoryBudget.hasOutboundMemory();
  }

  /** Room for what one range read returns, until it is closed. */
  CallReadMemory readMemory() {
    return new CallReadMemory(memoryBudget, this::isEntitledTo);
  }

  /** A client that reads its responses does not wait for those that others leave unread. */
  private boolean isEntitledTo(long responseBytes) {
    return isModest(responseBytes) && memoryBudget.hasPlentyFor(responseBytes);
  }

  private boolean isModest(long responseBytes) {
    return output.bytes.get() <= SMALL_BYTES
        && responseBytes <= memoryBudget.maxOutboundBytes() / ALLOWANCE_FRACTION;
  }

  // Progress; reported on the connection's thread

  void received(long bytes) {
    input.moved(bytes);
  }

  void sent(long bytes) {
    output.moved(bytes);
  }

  /** The protocol decoder has passed on a complete frame, and holds no earlier input. */
  public void decoded() {
    decoded = true;
  }

  /** Whether {@link #decoded} was called since the last time. */
  boolean takeDecoded() {
    boolean was = decoded;
    decoded = false;
    return was;
  }

  // For the choice of connections to close

  Object client() {
    return client;
  }

  public long heldBytes() {
    return held.get() & ~CLOSED;
  }

  public long outputBytes() {
    return output.bytes.get();
  }

  long idleTicks() {
    return eviction.now() - activeTick;
  }

  long stalledInputBytes(int ticks) {
    return input.stalledBytes(ticks);
  }

  long stalledOutputBytes(int ticks) {
    return output.stalledBytes(ticks);
  }

  // The end

  /** Closes the connection; false if it is closed already. */
  public boolean evict() {
    boolean first = close();
    if (first) {
      disconnect.run();
    }
    return first;
  }

  /** Nothing may grow from now on. The reservations are still released by their owners. */
  public boolean close() {
    long before = held.getAndUpdate(state -> state | CLOSED);
    if (before >= CLOSED) {
      return false;
    }
    memoryBudget.leave(roundedUp(before));
    eviction.remove(this);
    return true;
  }

  public boolean isClosed() {
    return held.get() >= CLOSED;
  }

  /** Adds a listener that reports an eviction to the client; on the connection's thread. */
  public void addListener(Consumer<Status> listener) {
    listeners.add(listener);
  }

  public void removeListener(Consumer<Status> listener) {
    listeners.remove(listener);
  }

  /** Calls the newest listener first, so that calls end before their connection does. */
  void reportEviction() {
    var status = memoryBudget.exhausted();
    List.copyOf(listeners.reversed()).forEach(listener -> listener.accept(status));
  }

  /** Bytes that only the client can move on. */
  private final class Backlog {
    final AtomicLong bytes = new AtomicLong();
    private volatile long progressTick;

    /** Since the last progress; confined to the connection's thread. */
    private long movedBytes;

    long add(long added) {
      long after = bytes.addAndGet(added);
      long before = after - added;
      // Most of it is new, and the client has had no time for that yet.
      if (after >= STEP_BYTES && (before < STEP_BYTES || added > before)) {
        progressTick = eviction.now();
      }
      return after;
    }

    void moved(long moved) {
      long now = eviction.now();
      if (activeTick != now) {
        activeTick = now;
      }
      movedBytes += moved;
      if (movedBytes >= bytes.get() / PROGRESS_FRACTION) {
        movedBytes = 0;
        if (progressTick != now) {
          progressTick = now;
        }
      }
    }

    long stalledBytes(int ticks) {
      long waiting = bytes.get();
      return waiting >= STEP_BYTES && eviction.now() - progressTick >= ticks ? waiting : 0;
    }
  }
}
