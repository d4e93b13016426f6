package dev.keelson.cli.logging;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;

/**
 * Writes log lines on a thread of its own, so that logging never blocks: if a pipe is not read or a
 * terminal is stopped, lines are dropped instead of the member standing still. A later line tells
 * how many.
 */
final class QueuedAppender extends AsyncAppender {
  private static final int MAX_LINES = 4_096;
  private static final int MAX_END_MILLIS = 3_000;

  /**
   * Places for the line itself, for a line that reports an earlier loss, and for one that reports
   * the next.
   */
  private static final int PLACES = 3;

  /** Guarded by this lock, which is held to add a line to the queue, never during a write. */
  private long lost;

  QueuedAppender() {
    setQueueSize(MAX_LINES);
    setNeverBlock(true);
    setDiscardingThreshold(0);
    setMaxFlushTime(MAX_END_MILLIS);
  }

  @Override
  protected synchronized void append(ILoggingEvent event) {
    if (getRemainingCapacity() < PLACES) {
      lost++;
      return;
    }
    reportLoss();
    super.append(event);
  }

  private void reportLoss() {
    if (lost > 0 && getContext() instanceof LoggerContext context) {
      var logger = context.getLogger("Log");
      var args = new Object[] {lost};
      var line = "dropped log lines because the log output was blocked count={}";
      super.append(
          new LoggingEvent(QueuedAppender.class.getName(), logger, Level.WARN, line, null, args));
      lost = 0;
    }
  }

  /** Waits for the queued lines, within a limit. */
  @Override
  public void stop() {
    synchronized (this) {
      reportLoss();
    }
    super.stop();
  }
}
