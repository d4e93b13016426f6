package dev.keelson.server.maintenance.usage;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import dev.keelson.api.usage.Forecast;
import dev.keelson.api.usage.Space;
import dev.keelson.api.usage.StoreUsage;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The worker that sums up the store by prefix ("keelson-usage"). It scans only after a change, in
 * steps of 2 ms. It uses 0.2% of a core. It uses 1% for the first scan, and while the store's size
 * differs by over 10% from the last scan and keeps changing by 10% a minute. Its results may be
 * read by any thread.
 */
public final class SpaceScan extends ReportingRound {
  public static final String WORKER = "keelson-usage";

  private static final int KEPT_PREFIXES = 10_000;
  private static final long INTERVAL_NANOS = SECONDS.toNanos(10);
  private static final long EMPTY_INTERVAL_NANOS = SECONDS.toNanos(1);
  private static final long STEP_NANOS = MILLISECONDS.toNanos(2);
  private static final int PAUSE_PER_STEP = 499;
  private static final int URGENT_PAUSE_PER_STEP = 99;

  /** A step during which the process was paused must not stop the scan for hours. */
  private static final long MAX_PAUSE_NANOS = SECONDS.toNanos(5);

  private final LiveStore store;
  private final LongSupplier quotaBytes;
  private final Clock clock;
  private final int keptPrefixes;
  private volatile Optional<Trend> trend = Optional.empty();

  // Confined to the worker.
  private @Nullable MvccStore scanned;
  private @Nullable Pass pass;
  private @Nullable StoreMark previous;

  /**
   * Creates the rounds for a worker.
   *
   * @param quotaBytes the storage quota; not positive if there is none
   */
  public SpaceScan(
      LiveStore store, LongSupplier quotaBytes, Clock clock, Consumer<Throwable> failed) {
    this(store, quotaBytes, clock, failed, KEPT_PREFIXES);
  }

  SpaceScan(
      LiveStore store,
      LongSupplier quotaBytes,
      Clock clock,
      Consumer<Throwable> failed,
      int keptPrefixes) {
    super(failed);
    this.store = store;
    this.quotaBytes = quotaBytes;
    this.clock = clock;
    this.keptPrefixes = keptPrefixes;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a snapshot replaces the store by another object
  public long run() {
    if (scanned != store.current()) {
      // Catching up from a snapshot is no growth.
      scanned = store.current();
      pass = null;
      trend = Optional.empty();
    }
    try (var view = store.openView()) {
      var now = mark(view);
      long pause = step(view, now);
      previous = now;
      return now.storedBytes() == 0 ? EMPTY_INTERVAL_NANOS : pause;
    } catch (EngineException e) {
      pass = null;
      failed(e);
      return INTERVAL_NANOS;
    }
  }

  private long step(ReadView view, StoreMark now) {
    if (pass == null) {
      var last = trend.map(Trend::summary);
      if (last.isPresent() && last.get().mark().hasSameContent(now)) {
        publish(last.get().seenAt(now));
        return INTERVAL_NANOS;
      }
      long sampled = trend.map(t -> t.samples().getLast().mark.revision()).orElse(now.revision());
      pass = new Pass(now, sampled, keptPrefixes);
    }
    var result = pass.step(view, () -> clock.nanoTime() - now.nanos() >= STEP_NANOS);
    if (result.isEmpty()) {
      int factor = isUrgent(now) ? URGENT_PAUSE_PER_STEP : PAUSE_PER_STEP;
      return Math.min((clock.nanoTime() - now.nanos()) * factor, MAX_PAUSE_NANOS);
    }
    pass = null;
    publish(result.get());
    return INTERVAL_NANOS;
  }

  /** Writes that a compaction has offset since, as in a steady state, change few of the sums. */
  private boolean isUrgent(StoreMark now) {
    if (trend.isEmpty() || previous == null) {
      return true;
    }
    double minutes = (double) (now.nanos() - previous.nanos()) / MINUTES.toNanos(1);
    return now.changeSince(trend.get().summary().mark()) > 0.1
        && now.changeSince(previous) > 0.1 * minutes;
  }

  private void publish(Summary summary) {
    trend = Optional.of(trend.map(t -> t.with(summary)).orElseGet(() -> Trend.first(summary)));
  }

  /** Empty until the first scan is complete. */
  Optional<Trend> trend() {
    return trend;
  }

  StoreMark mark(ReadView view) {
    return StoreMark.of(view, clock.nanoTime());
  }

  /** How fast the store grows, and why. Empty unless it is growing. */
  public Optional<Forecast> forecast() {
    try (var view = store.openView()) {
      return forecast(mark(view));
    }
  }

  private Optional<Forecast> forecast(StoreMark now) {
    return trend.flatMap(known -> known.forecast(now, quotaBytes.getAsLong()));
  }

  StoreUsage storeUsage(StoreMark now) {
    var usage =
        StoreUsage.newBuilder()
            .setStoredBytes(now.storedBytes())
            .setQuotaBytes(Math.max(0, quotaBytes.getAsLong()));
    forecast(now).ifPresent(usage::setForecast);
    return usage.build();
  }

  /**
   * The largest groups of keys at the last scan. The groups are those of the load tables, and no
   * key is counted twice.
   */
  public List<Space> largestGroups(int limit) {
    return trend.stream()
        .flatMap(known -> known.summary().nodes().values().stream())
        .flatMap(SpaceScan::asGroup)
        .filter(group -> group.bytes() > 0)
        .sorted(Tally.LARGEST_FIRST)
        .limit(limit)
        .map(group -> group.space().build())
        .toList();
  }

  private static Stream<Tally> asGroup(Summary.Node node) {
    var prefix = node.total.prefix;
    if (Prefixes.groupLength(prefix) != prefix.length()) {
      return Stream.empty();
    }
    var child = Prefixes.wire(prefix).concat(ByteString.copyFromUtf8("child/"));
    boolean includesChildren = Prefixes.groupLength(Prefixes.bytes(child)) == prefix.length();
    return Stream.of(includesChildren ? node.total : new Tally(prefix).add(node.direct));
  }
}
