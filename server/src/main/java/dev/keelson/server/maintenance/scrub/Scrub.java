package dev.keelson.server.maintenance.scrub;

import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.raft.RandomSource;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.storage.wal.WalAudit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all that is on disk again and again, slowly ("keelson-scrub"), so that damage is found
 * while the peers still have the data (DK-scrub).
 */
public final class Scrub extends ReportingRound implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Scrub.class);
  private static final double NANOS_PER_SECOND = 1e9;

  /** The first pass begins within this part of the interval, for members started together. */
  private static final int SPREAD = 10;

  private static final int DRAWS = 1 << 20;

  private final LiveStore store;
  private final Supplier<WalAudit> logs;
  private final Clock clock;
  private final Pace pace;
  private final Findings findings;
  private final Worker worker;
  private final LongAdder passes = new LongAdder();
  private final LongAdder bytes = new LongAdder();

  // Owned by the worker.
  private @Nullable ScrubPass pass;
  private long dueNanos;
  private long beganNanos;
  private long bytesOfPass;

  /**
   * How often and how fast.
   *
   * @param intervalNanos from one pass to the next; 0 for none
   */
  public record Pace(long intervalNanos, long bytesPerSecond) {}

  /**
   * Receive the files that are corrupt or unreadable. The second also learns why the worker ended.
   */
  public record Findings(Consumer<Throwable> inWal, Consumer<Throwable> inStore) {}

  /**
   * A scrub, not started yet.
   *
   * @param logs a new reading of the log
   */
  public Scrub(
      LiveStore store,
      Supplier<WalAudit> logs,
      Pace pace,
      Clock clock,
      RandomSource random,
      Findings findings,
      Worker worker) {
    super(findings.inStore());
    this.findings = findings;
    this.store = store;
    this.logs = logs;
    this.clock = clock;
    this.pace = pace;
    this.worker = worker;
    double share = pace.intervalNanos() == 0 ? 0 : random.nextInt(DRAWS) / (double) DRAWS;
    this.dueNanos = clock.nanoTime() + (long) ((double) pace.intervalNanos() / SPREAD * share);
  }

  public void start() {
    if (pace.intervalNanos() > 0) {
      worker.start(this);
    }
  }

  /** Passes that came to their end. */
  public long passes() {
    return passes.sum();
  }

  /** Bytes that were read. */
  public long bytes() {
    return bytes.sum();
  }

  @Override
  public long run() {
    var current = pass;
    if (current == null) {
      long early = dueNanos - clock.nanoTime();
      if (early > 0) {
        return early;
      }
      current = begin();
    }
    try {
      if (current.isOutdated()) {
        endPass(current);
        return 1; // another one begins with the new store
      }
      long read = current.step();
      if (read == 0) {
        endPass(current);
        dueNanos = beganNanos + pace.intervalNanos();
        if (current.isClean()) {
          completed();
        }
        return Math.max(1, dueNanos - clock.nanoTime());
      }
      bytes.add(read);
      bytesOfPass += read;
      return Math.max(
          1, (long) ((double) read * NANOS_PER_SECOND / (double) pace.bytesPerSecond()));
    } catch (IOException e) {
      throw new UncheckedIOException("scrub failed to read from disk", e);
    }
  }

  private ScrubPass begin() {
    var begun = new ScrubPass(store, logs.get(), findings);
    pass = begun;
    beganNanos = clock.nanoTime();
    bytesOfPass = 0;
    return begun;
  }

  private void endPass(ScrubPass ended) throws IOException {
    pass = null;
    ended.close();
  }

  private void completed() {
    passes.increment();
    log.info(
        "scrub found no corruption bytes={} seconds={}",
        bytesOfPass,
        (clock.nanoTime() - beganNanos) / 1_000_000_000);
  }

  @Override
  public void end() {
    letGo();
  }

  @Override
  public void failed(Throwable cause) {
    super.failed(cause);
    letGo();
  }

  private void letGo() {
    var open = pass;
    if (open != null) {
      try {
        endPass(open);
      } catch (IOException e) {
        log.warn("failed to close the files of a scrub reason={}", e.toString());
      }
    }
  }

  @Override
  public void close() {
    worker.close();
  }
}
