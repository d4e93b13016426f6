package dev.keelson.server.replication.transport;

import dev.keelson.raft.Message;

/** Listens before the transport has started. */
enum NoListener implements PeerListener {
  LISTENS;

  @Override
  public void onMessage(Message message) {}

  @Override
  public void onConnected(long peer) {}

  @Override
  public void onDisconnected(long peer) {}
}
