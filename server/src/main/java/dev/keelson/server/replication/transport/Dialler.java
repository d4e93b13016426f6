package dev.keelson.server.replication.transport;

import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import io.netty.channel.ChannelFuture;
import io.netty.util.NetUtil;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Opens connections to a member: its URLs in turn, and of each name its addresses in turn. Belongs
 * to the event loop, but for the looking up of names, which may take as long as it likes.
 */
final class Dialler {
  /** What systems and the JVM say of an address where nobody listens. */
  private static final String REFUSED = "refused";

  private final Sockets sockets;
  private final AddressLookup lookup;
  private final TransportConfig config;
  private final Clock clock;

  /** Is told on the event loop how far an attempt has come. */
  interface Listener {
    /** The host has these addresses, none if its name does not resolve. */
    void onResolved(List<InetAddress> addresses, long lookupMillis);

    /** The other side has accepted the connection. TLS may still fail. */
    void onReached();

    void onFailed(DisconnectReason reason);
  }

  Dialler(Sockets sockets, AddressLookup lookup, TransportConfig config, Clock clock) {
    this.sockets = sockets;
    this.lookup = lookup;
    this.config = config;
    this.clock = clock;
  }

  /**
   * Dials once.
   *
   * @param attempt counts up; chooses the URL and the address
   * @param handler gets the connection, if there is one
   */
  void dial(
      List<String> urls, int attempt, Origin origin, FrameHandler handler, Listener listener) {
    if (urls.isEmpty()) {
      listener.onFailed(unreachable("the member has no peer URL"));
      return;
    }
    String text = urls.get(Math.floorMod(attempt, urls.size()));
    var url = PeerUrl.parse(text);
    if (url.isEmpty()) {
      listener.onFailed(unreachable("peer URL " + text + " is not http://host:port"));
      return;
    }
    var obstacle = sockets.security().obstacle(url.get());
    if (obstacle.isPresent()) {
      listener.onFailed(new DisconnectReason(Cause.NOT_SECURED, obstacle.get()));
      return;
    }
    if (url.get().isSocketFile()) {
      connect(sockets.fileAddress(url.get()), url.get(), origin, handler, listener);
      return;
    }
    int round = Math.floorDiv(attempt, urls.size());
    var literal = NetUtil.createByteArrayFromIpAddressString(url.get().host());
    // The bytes lack the zone of a link-local address, which the lookup keeps.
    if (literal != null && !url.get().host().contains("%")) {
      onResolved(url.get(), List.of(address(literal)), 0, round, origin, handler, listener);
    } else {
      var thread = Thread.ofPlatform().name("keelson-peer-lookup").daemon();
      try {
        ThreadPool.start(
            thread.unstarted(() -> lookUp(url.get(), round, origin, handler, listener)));
      } catch (RejectedExecutionException e) {
        listener.onFailed(unreachable(String.valueOf(e.getMessage())));
      }
    }
  }

  private void lookUp(
      PeerUrl url, int round, Origin origin, FrameHandler handler, Listener listener) {
    long began = clock.nanoTime();
    var addresses = addressesOf(url.host());
    long millis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - began);
    try {
      sockets
          .loop()
          .execute(
              TransportContext.loudly(
                  () -> onResolved(url, addresses, millis, round, origin, handler, listener)));
    } catch (RejectedExecutionException e) {
      // The transport has stopped meanwhile, and needs no answer.
    }
  }

  private List<InetAddress> addressesOf(String host) {
    try {
      return lookup.lookUp(host);
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  private void onResolved(
      PeerUrl url,
      List<InetAddress> addresses,
      long millis,
      int round,
      Origin origin,
      FrameHandler handler,
      Listener listener) {
    listener.onResolved(addresses, millis);
    if (addresses.isEmpty()) {
      listener.onFailed(
          new DisconnectReason(Cause.UNRESOLVED, "failed to resolve host " + url.host()));
    } else {
      var address = addresses.get(Math.floorMod(round, addresses.size()));
      connect(new InetSocketAddress(address, url.port()), url, origin, handler, listener);
    }
  }

  private void connect(
      SocketAddress address, PeerUrl url, Origin origin, FrameHandler handler, Listener listener) {
    var bootstrap =
        sockets.dialler(url, config.timing().connectTimeout(), handler, listener::onFailed);
    origin.sourceFor(address).ifPresent(bootstrap::localAddress);
    bootstrap
        .connect(address)
        .addListener(
            (ChannelFuture future) -> {
              if (future.isSuccess()) {
                listener.onReached();
              } else {
                listener.onFailed(reasonOf(future.cause()));
              }
            });
  }

  private static DisconnectReason reasonOf(Throwable failure) {
    var detail = String.valueOf(failure.getMessage());
    return failure instanceof ConnectException && detail.contains(REFUSED)
        ? new DisconnectReason(Cause.NOBODY_LISTENS, detail)
        : unreachable(detail);
  }

  private static DisconnectReason unreachable(String detail) {
    return new DisconnectReason(Cause.IO_ERROR, detail);
  }

  private static InetAddress address(byte[] literal) {
    try {
      return InetAddress.getByAddress(literal);
    } catch (UnknownHostException e) {
      throw new AssertionError("invalid IP address of " + literal.length + " bytes", e);
    }
  }
}
