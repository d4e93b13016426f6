package dev.keelson.server.replication.transport;

/**
 * How a transfer of a snapshot ended: one call, once, on the transport's thread; must not block.
 */
public interface TransferListener {
  /** The receiver has verified the snapshot and will install it. */
  void delivered();

  /** The receiver does not have it, or that is unknown. */
  void failed(String reason);
}
