package dev.keelson.bench.suite;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Tells what runs: lines, and on a terminal below them what runs now and the time left. */
final class Progress implements AutoCloseable {
  private static final String CLEAR_LINE = "\r\u001b[K";

  private final PrintWriter out;
  private final boolean terminal;
  private final LongSupplier nanoTime;
  private final ScheduledExecutorService ticks =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().daemon().name("keelson-suite-progress").unstarted(task));
  private String running = "";
  private long endNanos;

  /**
   * @param terminal whether {@code out} is one, where a line can be written anew
   */
  Progress(PrintWriter out, boolean terminal, LongSupplier nanoTime) {
    this.out = out;
    this.terminal = terminal;
    this.nanoTime = nanoTime;
    if (terminal) {
      var _ = ticks.scheduleAtFixedRate(this::draw, 1, 1, TimeUnit.SECONDS);
    }
  }

  /** Something begins, after which all is done in about so many seconds. */
  synchronized void running(String what, double secondsLeft) {
    running = what;
    endNanos = nanoTime.getAsLong() + (long) (secondsLeft * 1e9);
    draw();
  }

  synchronized void say(String line) {
    out.print((terminal ? CLEAR_LINE : "") + line + "\n");
    out.flush();
    draw();
  }

  private synchronized void draw() {
    if (terminal && !running.isEmpty()) {
      long left = Math.max(0, TimeUnit.NANOSECONDS.toSeconds(endNanos - nanoTime.getAsLong()));
      String time = String.format(Locale.ROOT, "%d:%02d left", left / 60, left % 60);
      out.print(CLEAR_LINE + running + "  " + time);
      out.flush();
    }
  }

  @Override
  public void close() {
    ticks.shutdownNow();
    synchronized (this) {
      if (terminal && !running.isEmpty()) {
        out.print(CLEAR_LINE);
        out.flush();
      }
      running = "";
    }
  }
}
