package dev.keelson.cli.ctl;

import dev.keelson.client.KeptLease;
import dev.keelson.client.recipe.Ownership;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Revokes a lease once, also when a signal ends the command. A second caller waits for that. Under
 * the name etcdctl, SIGINT and SIGTERM interrupt the command's thread instead of ending the
 * process.
 */
final class Release implements AutoCloseable {
  /** What etcdctl reports if a signal arrives while it waits for its turn. */
  static final String CANCELED = "context canceled";

  private final KeptLease lease;
  private final Thread command = Thread.currentThread();
  private volatile boolean closed;

  private Release(KeptLease lease) {
    this.lease = lease;
  }

  static Release of(KeptLease lease, Session session) {
    var release = new Release(lease);
    Runtime.getRuntime().addShutdownHook(new Thread(release::close, "release"));
    session.onSignal(release::interrupt);
    return release;
  }

  private synchronized void interrupt() {
    if (!closed) {
      command.interrupt();
    }
  }

  /** Waits for a signal. Returns false if the lease is lost first. */
  boolean awaitSignal(Ownership owner) {
    try {
      return lossOf(owner).get();
    } catch (InterruptedException e) {
      return true;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Completes when the lease or the key is gone, with whether this process has released it. */
  CompletableFuture<Boolean> lossOf(Ownership owner) {
    var lost = new CompletableFuture<Boolean>();
    // Without the monitor, which close() holds until the lease is revoked and the process exits.
    owner.onLoss(() -> lost.complete(closed));
    return lost;
  }

  @Override
  public synchronized void close() {
    closed = true;
    boolean _ = Thread.interrupted(); // a pending interrupt would cancel the revocation
    lease.close();
  }
}
