package dev.keelson.server.api.call;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.api.fair.RateMeasures;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** What is counted of calls, by method. Thread-safe; made for many writers and a rare reader. */
public final class CallMeasures {
  private final ConcurrentSkipListMap<String, MethodMeasures> methods =
      new ConcurrentSkipListMap<>();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();

  private final RateMeasures rates = new RateMeasures();

  private final Optional<Clock> clock;
  private final @Nullable CallLoad load;
  private volatile IntSupplier waiting = () -> 0;
  private volatile Optional<MemoryBudget> budget = Optional.empty();

  /** Counts alone. */
  public CallMeasures() {
    this(Optional.empty(), null);
  }

  /**
   * As above, and the duration of calls and the load by client and key.
   *
   * @param clock empty to measure no durations, which costs nothing
   */
  public CallMeasures(Optional<Clock> clock, @Nullable CallLoad load) {
    this.clock = clock;
    this.load = load;
  }

  @Nullable CallLoad load() {
    return load;
  }

  Optional<Clock> clock() {
    return clock;
  }

  /** Those of one method, which exist from the first time they are asked for. */
  public MethodMeasures method(String fullName, String type) {
    return methods.computeIfAbsent(fullName, name -> MethodMeasures.of(name, type, this));
  }

  /** The port is open: this tells how much waits for its threads. */
  public void waitingIn(IntSupplier executors) {
    waiting = executors;
  }

  /** The port is open, with this client memory budget. */
  public void budgetIs(MemoryBudget memoryBudget) {
    budget = Optional.of(memoryBudget);
  }

  /** Empty until the port is open. */
  public Optional<MemoryBudget> budget() {
    return budget;
  }

  public RateMeasures rates() {
    return rates;
  }

  void received(int bytes) {
    receivedBytes.add(bytes);
  }

  void sent(int bytes) {
    sentBytes.add(bytes);
  }

  /** Of every method that is served, in the order of their names. */
  public Collection<MethodMeasures> methods() {
    return methods.values();
  }

  /** Point reads and other steps of calls that wait for the threads of the connections. */
  public int waiting() {
    return waiting.getAsInt();
  }

  /** Bytes of the request messages that came. */
  public long receivedBytes() {
    return receivedBytes.sum();
  }

  /** Bytes of the messages that were answered. */
  public long sentBytes() {
    return sentBytes.sum();
  }
}
