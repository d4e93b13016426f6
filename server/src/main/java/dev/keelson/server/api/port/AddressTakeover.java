package dev.keelson.server.api.port;

import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on an address of a migration's old cluster, once the cut-over is complete and the address
 * is free. Before the cut-over, the address stays free for an old member that restarts.
 */
final class AddressTakeover implements Runnable {
  static final long POLL_MILLIS = 50;

  private static final Logger log = LoggerFactory.getLogger(AddressTakeover.class);

  private final Listener listener;
  private final PortServers servers;
  private final BooleanSupplier isDue;
  private final Consumer<SocketAddress> taken;

  /** False during an attempt, and after one has succeeded. */
  private volatile boolean isWaiting = true;

  private volatile boolean hasFailed;

  AddressTakeover(
      Listener listener,
      PortServers servers,
      BooleanSupplier isDue,
      Consumer<SocketAddress> taken) {
    this.taken = taken;
    this.listener = listener;
    this.servers = servers;
    this.isDue = isDue;
    if (!isDue.getAsBoolean()) {
      log.info(
          "not listening on {} until the cut-over of a migration to this cluster",
          listener.socket());
    }
  }

  /** Does not block. */
  @Override
  public void run() {
    if (isWaiting && isDue.getAsBoolean()) {
      isWaiting = false;
      servers.listenExclusively(listener, this::attempted);
    }
  }

  private void attempted(Optional<Throwable> failure) {
    if (failure.isEmpty()) {
      taken.accept(listener.socket());
      log.info("took over the client address {}", listener.socket());
      return;
    }
    if (!hasFailed) {
      hasFailed = true;
      log.warn(
          "failed to take over the client address {}, retrying: {}",
          listener.socket(),
          failure.get().getMessage());
    }
    isWaiting = true;
  }
}
