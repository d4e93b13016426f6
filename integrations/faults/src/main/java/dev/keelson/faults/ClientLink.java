package dev.keelson.faults;

import java.util.List;
import java.util.function.Consumer;

/**
 * The network between one client and all members. Give {@link #endpoints} to a client of any
 * library, and the faults of this link affect only that client. TLS passes through unchanged. This
 * class is thread-safe.
 *
 * <p>A client that replaces its endpoints with those of the member list bypasses the link.
 * Keelson's Java client never does that.
 */
public final class ClientLink implements AutoCloseable {
  private final List<Relay> relays;
  private final List<String> endpoints;
  private final Consumer<ClientLink> onClose;

  ClientLink(List<Relay> relays, Consumer<ClientLink> onClose) {
    this.relays = List.copyOf(relays);
    this.endpoints = relays.stream().map(Relay::endpoint).toList();
    this.onClose = onClose;
  }

  /** Returns one loopback endpoint for each member, in the order and format of the cluster's. */
  public List<String> endpoints() {
    return endpoints;
  }

  /**
   * Drops all requests and responses. Connections stay open, so the client sees only timeouts, as
   * in a network partition. A dropped request is never delivered.
   */
  public void cut() {
    relays.forEach(Relay::cut);
  }

  /**
   * Drops only responses, so that the cluster applies a write whose outcome the client cannot know.
   * Let the client complete one call first, because it cannot connect without responses. For the
   * same reason, later writes may fail without being sent.
   */
  public void dropResponses() {
    relays.forEach(Relay::dropResponses);
  }

  /**
   * Ends the faults of this link. If it had any, its connections are closed because they may have
   * lost data. Calls in progress then fail or retry, and the client reconnects.
   */
  public void heal() {
    relays.forEach(Relay::heal);
  }

  /**
   * Returns the number of dropped bytes. A test can use it to verify that a fault had an effect.
   */
  public long lostBytes() {
    return relays.stream().mapToLong(Relay::lostBytes).sum();
  }

  /** Closes the endpoints and their connections. Closing the cluster also closes its links. */
  @Override
  public void close() {
    relays.forEach(Relay::close);
    onClose.accept(this);
  }
}
