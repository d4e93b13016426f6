package dev.keelson.server.state.apply;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.storage.mvcc.Compactor;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes the versions that a compaction has given up ("keelson-compact"). */
final class CompactionRounds implements Round, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CompactionRounds.class);
  private static final long ASK_AGAIN_NANOS = 50_000_000;

  private final Compactor compactor;
  private final LongPredicate ready;
  private final Consumer<Throwable> failed;
  private final Worker worker;
  private volatile boolean scheduled;
  private volatile boolean hasFailed;

  /** Stays until its removal is done, so that ever newer compactions cannot postpone it. */
  private long revision = -1;

  /**
   * Starts the worker.
   *
   * @param ready whether the versions below a compacted revision may go
   */
  CompactionRounds(
      Compactor compactor, LongPredicate ready, Consumer<Throwable> failed, Worker worker) {
    this.compactor = compactor;
    this.ready = ready;
    this.failed = failed;
    this.worker = worker;
    compactor.whenScheduled(this::scheduled);
    worker.start(this);
  }

  boolean hasFailed() {
    return hasFailed;
  }

  private void scheduled() {
    scheduled = true;
    worker.wake();
  }

  @Override
  public long run() {
    scheduled = false;
    if (revision <= compactor.finishedRevision()) {
      revision = compactor.scheduledRevision();
    }
    if (revision > compactor.finishedRevision() && !ready.test(revision)) {
      return ASK_AGAIN_NANOS;
    }
    return compactor.stepUpTo(revision) ? compactor.pauseNanos() : WHEN_WOKEN;
  }

  @Override
  public boolean hasWork() {
    return scheduled;
  }

  @Override
  public void failed(Throwable cause) {
    hasFailed = true;
    failed.accept(cause);
    log.warn("compaction failed: {}", cause.toString());
    compactor.abandon();
  }

  /** Waits for the write that is under way. The next start resumes the rest. */
  @Override
  public void close() {
    compactor.stop();
    worker.close();
  }
}
