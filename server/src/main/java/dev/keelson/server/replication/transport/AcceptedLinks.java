package dev.keelson.server.replication.transport;

import com.google.protobuf.ByteString;
import dev.keelson.api.peer.CallbackRequest;
import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The Raft connections that peers have dialled. Their reverse direction carries this member's
 * control messages and its requests for a callback (ADR 38). Belongs to the event loop.
 */
final class AcceptedLinks {
  private final Map<Long, Accepted> byPeer = new HashMap<>();

  /** The attempts that wait for a callback, the oldest first. */
  private final Set<Dial> waiting = new LinkedHashSet<>();

  private record Accepted(FrameConnection connection, Hello hello) {}

  void add(FrameConnection connection, Hello hello) {
    byPeer.put(hello.getFromMember(), new Accepted(connection, hello));
  }

  void remove(long peer) {
    byPeer.remove(peer);
    for (Dial dial : List.copyOf(waiting)) {
      if (dial.peer() == peer && waiting.remove(dial)) {
        dial.onNoCallback();
      }
    }
  }

  /** The address from which the peer has connected. */
  Optional<String> remoteOf(long peer) {
    return Optional.ofNullable(byPeer.get(peer)).map(one -> one.connection.remote());
  }

  /** Null if the peer's connection comes from another process, or from one up to 0.3.0. */
  @Nullable FrameConnection from(long peer, long process) {
    var accepted = byPeer.get(peer);
    return accepted != null && process != 0 && accepted.hello.getProcess() == process
        ? accepted.connection
        : null;
  }

  /** Returns false if the peer cannot be asked. */
  boolean requestCallback(Dial dial, List<InetAddress> addresses) {
    var accepted = byPeer.get(dial.peer());
    if (accepted == null || !accepted.hello.getCallsBack() || addresses.isEmpty()) {
      return false;
    }
    waiting.add(dial);
    var request = CallbackRequest.newBuilder();
    addresses.forEach(address -> request.addAddresses(ByteString.copyFrom(address.getAddress())));
    accepted.connection.send(FrameKind.CALLBACK_REQUEST, request.build());
    return true;
  }

  boolean isAwaitedBy(Dial dial) {
    return waiting.contains(dial);
  }

  void forget(Dial dial) {
    waiting.remove(dial);
  }

  /** Takes a connection that has passed the handshake with the purpose {@code CALLBACK}. */
  void onCallback(long peer, FrameConnection connection) {
    for (Dial dial : waiting) {
      if (dial.peer() == peer) {
        waiting.remove(dial);
        dial.onCallback(connection);
        return;
      }
    }
    connection.close(Cause.SUPERSEDED, "the callback is not needed");
  }
}
