package dev.keelson.server;

import static java.util.Objects.requireNonNull;

import dev.keelson.machine.disk.DiskFile;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ForwardingDisk;
import dev.keelson.machine.work.WorkerThreads;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.PeerFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/** The real disk, whose syncs of the log do not come back for as long as the test says, or fail. */
public final class HangingDisk extends ForwardingDisk {
  private volatile CountDownLatch gate = new CountDownLatch(0);
  private volatile boolean failing;

  public HangingDisk() {
    super(new PosixDisk());
  }

  /** A machine with this disk. */
  public Machine machine(ServerConfig config) {
    long heap = Runtime.getRuntime().maxMemory();
    var usual = Machine.shared(config, heap, new WorkerThreads(), PeerFilter.OPEN);
    return new Machine(
        usual.tuning(), usual.workers(), this, usual.engines(), usual.space(), usual.peers());
  }

  /** From now on a sync of the log waits until {@link #goOn}. */
  public void hang() {
    gate = new CountDownLatch(1);
  }

  public void goOn() {
    gate.countDown();
  }

  /** The sync that waits fails, and so do all later ones. */
  public void fail() {
    failing = true;
    goOn();
  }

  private void pass() throws IOException {
    try {
      gate.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted in a sync", e);
    }
    if (failing) {
      throw new IOException("Input/output error");
    }
  }

  @Override
  public DiskFile open(Path file, Mode mode) throws IOException {
    var opened = super.open(file, mode);
    // A segment is made under another name.
    boolean ofLog = requireNonNull(file.toAbsolutePath().getParent()).endsWith("wal");
    return ofLog && !file.endsWith("SYNCED") ? new LogFile(opened) : opened;
  }

  private final class LogFile extends ForwardingFile {
    LogFile(DiskFile file) {
      super(file);
    }

    @Override
    public void syncData() throws IOException {
      pass();
      super.syncData();
    }
  }
}
