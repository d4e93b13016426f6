package dev.keelson.server.replication.transport;

import com.google.protobuf.ByteString;
import dev.keelson.api.peer.CallbackRequest;
import dev.keelson.api.peer.Hello;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Opens connections for peers that cannot dial this member (ADR 38). After the handshake, each is
 * treated as if the peer had dialled it, and passes the same checks. Belongs to the event loop.
 */
final class Callbacks {
  /** A peer needs one for its messages and one for a snapshot. Further requests are ignored. */
  private static final int MAX_PER_PEER = 4;

  private final TransportContext context;
  private final Supplier<InboundPeer> handlers;
  private final List<Dial> dials = new ArrayList<>();

  Callbacks(TransportContext context, Supplier<InboundPeer> handlers) {
    this.context = context;
    this.handlers = handlers;
  }

  void open(long peer, List<String> urls, int attempt, CallbackRequest request) {
    if (dials.stream().filter(dial -> dial.peer() == peer).count() < MAX_PER_PEER) {
      var dial = new Dial(context, peer, urls, Hello.Purpose.CALLBACK, this::onResult);
      dials.add(dial);
      // Without a local one, NAT may still supply the address.
      var source =
          request.getAddressesList().stream().flatMap(one -> local(one).stream()).findFirst();
      dial.start(
          attempt, source.isPresent() ? new Origin(List.of(), source) : context.config().origin());
    }
  }

  /** Empty unless this host has the address. */
  private static Optional<InetAddress> local(ByteString bytes) {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      var address = InetAddress.getByAddress(bytes.toByteArray());
      socket.bind(new InetSocketAddress(address, 0));
      return Optional.of(address);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private void onResult(Dial.Result result) {
    dials.removeIf(Dial::isOver);
    if (result instanceof Dial.Connected connected) {
      var handler = handlers.get();
      connected.connection().handTo(handler);
      handler.onOpen(connected.connection());
    }
  }

  void tick() {
    List.copyOf(dials).forEach(Dial::tick);
  }

  void close() {
    dials.forEach(Dial::cancel);
  }
}
