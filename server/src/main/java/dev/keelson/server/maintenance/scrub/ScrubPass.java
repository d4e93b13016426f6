package dev.keelson.server.maintenance.scrub;

import dev.keelson.server.health.DamageFoundException;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.storage.mvcc.ContentAudit;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFile;
import dev.keelson.storage.wal.WalAudit;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Reads everything once: the log's records, the files of the store, and then what the store says of
 * itself. Keeps the store open meanwhile. Owned by the scrub's worker.
 */
final class ScrubPass implements AutoCloseable {
  /** Read at once of what the store holds. */
  private static final long STEP_BYTES = 1 << 18;

  private final LiveStore live;
  private final LiveStore.Hold held;
  private final WalAudit log;
  private final Deque<EngineFile> files;
  private final Scrub.Findings findings;
  private @Nullable ContentAudit content;
  private boolean hasWalFailed;
  private boolean hasStoreFailed;

  ScrubPass(LiveStore live, WalAudit log, Scrub.Findings findings) {
    this.findings = findings;
    this.live = live;
    this.log = log;
    this.held = live.hold();
    this.files = new ArrayDeque<>(held.store().files());
  }

  /** Whether a snapshot has taken the place of the store: the rest of it is of no interest. */
  boolean isOutdated() {
    return live.current() != held.store();
  }

  /**
   * Reads on, a little or a file. Corruption of the WAL does not hide that of the store.
   *
   * @return bytes that were read; 0 when all has been read
   * @throws DamageFoundException if all files are intact, but their contents do not match
   */
  long step() {
    try {
      long bytes = hasWalFailed ? 0 : log.step();
      if (bytes > 0) {
        return bytes;
      }
    } catch (IOException e) {
      hasWalFailed = true;
      findings.inWal().accept(e);
    }
    try {
      var file = files.poll();
      if (file != null) {
        held.store().verify(file);
        return Math.max(1, file.bytes());
      }
      return readContent();
    } catch (EngineException e) {
      hasStoreFailed = true;
      findings.inStore().accept(e);
      return 0;
    }
  }

  boolean isClean() {
    return !hasWalFailed && !hasStoreFailed;
  }

  /** Begun last: what is compacted while it is open keeps its space. */
  private long readContent() {
    var audit = content;
    if (audit == null) {
      audit = held.store().auditContent();
      content = audit;
    }
    long bytes = audit.step(STEP_BYTES);
    if (bytes == 0) {
      audit
          .difference()
          .ifPresent(
              difference -> {
                throw new DamageFoundException(difference);
              });
    }
    return bytes;
  }

  @Override
  public void close() throws IOException {
    try (held) {
      var audit = content;
      if (audit != null) {
        audit.close();
      }
      log.close();
    }
  }
}
