package dev.keelson.server;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.bootstrap.MemberEvents;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.CorruptionMarker;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.support.CloseStack;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides how a server stops, and closes it once. Thread-safe. */
final class Termination implements MemberEvents {
  private static final Logger log = LoggerFactory.getLogger(KeelsonServer.class);

  /** How long a removed member still responds, and helps another one to become the leader. */
  private static final long REMOVED_STAYS_MILLIS = 1_000;

  /** Completes when the reason is known. A stalled part may keep the server open after that. */
  final CompletableFuture<MemberStop> reason = new CompletableFuture<>();

  final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** The first failure during an orderly shutdown. */
  private final CompletableFuture<MemberStop> failedLate = new CompletableFuture<>();

  private final AtomicBoolean expelled = new AtomicBoolean();
  private final ServerConfig.Identity identity;
  private final Disk disk;
  private final CloseStack closeStack;

  Termination(ServerConfig.Identity identity, Disk disk, CloseStack closeStack) {
    this.identity = identity;
    this.disk = disk;
    this.closeStack = closeStack;
  }

  /** Closes the server on this thread, or waits until another thread has closed it. */
  void stop(MemberStop how) {
    if (reason.complete(how)) {
      shutDown();
    }
    closed.join();
  }

  /** Completes when the server is closed. */
  CompletableFuture<MemberStop> result() {
    return reason.thenCombine(
        closed, (how, unused) -> how instanceof MemberStop.Closed ? failedLate.getNow(how) : how);
  }

  boolean hasFailed() {
    return reason.getNow(new MemberStop.Closed()) instanceof MemberStop.Failed;
  }

  @Override
  public void memberFailed(String thread, Throwable cause) {
    // First, because the process may exit as soon as the reason is known.
    var failed = recordCorruption(new MemberStop.Failed(thread, cause));
    if (reason.complete(failed)) {
      log.error("member failed thread={}: stopping", thread, failed.cause());
      shutDownInBackground();
    } else if (!hasFailed() && failedLate.complete(failed)) {
      log.error("member failed thread={} while it was stopping", thread, cause);
    }
  }

  /** The next run reads the whole WAL, but only a marker makes it verify the store. */
  private MemberStop.Failed recordCorruption(MemberStop.Failed failed) {
    if (!failed.isRepairable()) {
      return failed;
    }
    try {
      disk.verifyPins();
      var directory = DataDirectory.of(disk, identity.dataDir(), identity.walDir());
      String cause = String.valueOf(failed.cause().getMessage());
      if (StorageError.of(failed.cause()).isBadFile()) {
        CorruptionMarker.write(directory, cause);
      } else {
        directory.recordDiverged(cause);
      }
    } catch (Disk.DirectoryReplacedException e) {
      return new MemberStop.Failed(failed.thread(), e); // which explains any missing file
    } catch (IOException e) {
      log.error("failed to mark the data directory as corrupt", e);
    }
    return failed;
  }

  /** Pending responses still reach their clients (MB12). */
  @Override
  public void memberRemoved() {
    expel(new MemberStop.Removed(), REMOVED_STAYS_MILLIS);
  }

  @Override
  public void memberExpelled(MemberStop how) {
    expel(how, 0);
  }

  private void expel(MemberStop how, long delayMillis) {
    if (!expelled.compareAndSet(false, true)) {
      return;
    }
    switch (how) {
      case MemberStop.Replaced(var detail, var unused) -> log.error("stopping member: {}", detail);
      case MemberStop.OtherData(var detail) -> log.error("stopping member: {}", detail);
      case MemberStop.Removed unused ->
          log.warn(
              "stopping member: it was permanently removed from the cluster; move its data"
                  + " directory {} aside before you add it again",
              identity.dataDir());
      case MemberStop.Closed unused -> {}
      case MemberStop.Failed unused -> {}
    }
    CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(
            () -> {
              if (reason.complete(how)) {
                shutDownInBackground();
              }
            });
  }

  /** The server may still be opening. */
  private void shutDownInBackground() {
    Runnable stop =
        () -> {
          closeStack.awaitComplete();
          shutDown();
        };
    try {
      ThreadPool.start(Thread.ofPlatform().name("keelson-stop").unstarted(stop));
    } catch (RejectedExecutionException e) {
      log.error("failed to shut down: {}", e.getMessage()); // the member's command then exits
    }
  }

  private void shutDown() {
    closeStack.close();
    closed.complete(null);
  }
}
