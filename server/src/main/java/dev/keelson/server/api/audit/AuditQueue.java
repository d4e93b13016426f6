package dev.keelson.server.api.audit;

import dev.keelson.machine.work.ThreadPool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lines that wait for the output, and the thread that writes them ("keelson-audit"). The thread
 * is not a watched worker: a stalled output must not make the member unhealthy, or keep it from
 * stopping. Thread-safe.
 */
final class AuditQueue implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AuditQueue.class);
  private static final long RETRY_MILLIS = 1_000;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final AuditOutput output;
  private final long maxBytes;
  private final LongFunction<byte[]> lossLine;
  private final LongSupplier epochMillis;
  private final Thread thread;
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong lost = new AtomicLong();
  private volatile long lastLossMillis;

  // Guarded by this. The counts include the lines that are being written.
  private final ArrayDeque<byte[]> lines = new ArrayDeque<>();
  private long heldBytes;
  private long heldLines;
  private boolean closed;

  // Confined to the thread.
  private long reportedLost;
  private boolean failing;

  /**
   * Starts the thread, which owns the output.
   *
   * @param lossLine makes the line that reports a number of lost lines
   */
  AuditQueue(
      AuditOutput output,
      long maxBytes,
      LongFunction<byte[]> lossLine,
      LongSupplier epochMillis,
      Thread.UncaughtExceptionHandler bugs) {
    this.output = output;
    this.maxBytes = maxBytes;
    this.lossLine = lossLine;
    this.epochMillis = epochMillis;
    this.thread =
        Thread.ofPlatform()
            .name("keelson-audit")
            .daemon()
            .uncaughtExceptionHandler(bugs)
            .unstarted(this::run);
    ThreadPool.start(thread);
  }

  /**
   * Queues a line, or counts it as lost.
   *
   * @param important other lines get only half of the queue, so that a flood of reads or refusals
   *     does not displace writes
   */
  synchronized void offer(byte[] line, boolean important) {
    if (closed || heldBytes + line.length > (important ? maxBytes : maxBytes / 2)) {
      lose(1);
    } else {
      heldBytes += line.length;
      heldLines++;
      lines.add(line);
    }
    notifyAll();
  }

  long written() {
    return written.get();
  }

  long lost() {
    return lost.get();
  }

  long lastLossMillis() {
    return lastLossMillis;
  }

  private void lose(int count) {
    if (count > 0) {
      lastLossMillis = epochMillis.getAsLong();
      lost.addAndGet(count);
    }
  }

  private void run() {
    try (output) {
      boolean last = false;
      while (!last) {
        List<byte[]> taken;
        synchronized (this) {
          awaitWork();
          last = closed;
          taken = List.copyOf(lines);
          lines.clear();
        }
        write(taken);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Without new lines, a report of lost lines is tried again after a pause. */
  private synchronized void awaitWork() throws InterruptedException {
    boolean paused = false;
    while (lines.isEmpty() && !closed && (lost.get() == reportedLost || (failing && !paused))) {
      wait(failing ? RETRY_MILLIS : 0);
      paused = true;
    }
  }

  private void write(List<byte[]> taken) {
    int done = 0;
    try {
      output.prepare();
      long lostNow = lost.get();
      if (lostNow > reportedLost) {
        output.write(lossLine.apply(lostNow - reportedLost));
        reportedLost = lostNow;
      }
      for (byte[] line : taken) {
        output.write(line);
        release(line);
        written.incrementAndGet();
        done++;
      }
      if (failing) {
        log.info("the audit log is written again lost={}", lostNow);
      }
      failing = false;
    } catch (IOException e) {
      taken.subList(done, taken.size()).forEach(this::release);
      lose(taken.size() - done);
      if (!failing) {
        log.error("failed to write the audit log, so its lines are lost: {}", e.toString());
      }
      failing = true;
    }
  }

  private synchronized void release(byte[] line) {
    heldBytes -= line.length;
    heldLines--;
  }

  /** Waits briefly for the remaining lines. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    try {
      if (!thread.join(CLOSE_TIMEOUT)) {
        synchronized (this) {
          log.error("timed out writing the audit log at shutdown lost={}", lost.get() + heldLines);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
