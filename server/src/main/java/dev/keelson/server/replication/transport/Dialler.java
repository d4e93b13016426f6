package dev.keelson.server.replication.transport;

import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import dev.keelson.server.replication.transport.TransportConfig.Timing;
import io.netty.channel.ChannelFuture;
import io.netty.util.NetUtil;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Opens connections to a member: its URLs in turn, and of each name its addresses in turn. Belongs
 * to the event loop, but for the looking up of names, which may take as long as it likes.
 */
final class Dialler {
  /** What systems and the JVM say of an address where nobody listens. */
  private static final String REFUSED = "refused";

  private final Sockets sockets;
  private final AddressLookup lookup;
  private final Timing timing;

  Dialler(Sockets sockets, AddressLookup lookup, Timing timing) {
    this.sockets = sockets;
    this.lookup = lookup;
    this.timing = timing;
  }

  /**
   * Dials once.
   *
   * @param attempt counts up; chooses the URL and the address
   * @param handler gets the connection, if there is one
   * @param failed gets the reason, if there is none
   */
  void dial(
      List<String> urls, int attempt, FrameHandler handler, Consumer<DisconnectReason> failed) {
    if (urls.isEmpty()) {
      failed.accept(unreachable("the member has no peer URL"));
      return;
    }
    String text = urls.get(Math.floorMod(attempt, urls.size()));
    var url = PeerUrl.parse(text);
    if (url.isEmpty()) {
      failed.accept(unreachable("peer URL " + text + " is not http://host:port"));
      return;
    }
    var obstacle = sockets.security().obstacle(url.get());
    if (obstacle.isPresent()) {
      failed.accept(new DisconnectReason(Cause.NOT_SECURED, obstacle.get()));
      return;
    }
    if (url.get().isSocketFile()) {
      connect(sockets.fileAddress(url.get()), url.get(), handler, failed);
      return;
    }
    int round = Math.floorDiv(attempt, urls.size());
    var literal = NetUtil.createByteArrayFromIpAddressString(url.get().host());
    // The bytes lack the zone of a link-local address, which the lookup keeps.
    if (literal != null && !url.get().host().contains("%")) {
      connect(
          new InetSocketAddress(address(literal), url.get().port()), url.get(), handler, failed);
    } else {
      var thread = Thread.ofPlatform().name("keelson-peer-lookup").daemon();
      try {
        ThreadPool.start(thread.unstarted(() -> lookUp(url.get(), round, handler, failed)));
      } catch (RejectedExecutionException e) {
        failed.accept(unreachable(String.valueOf(e.getMessage())));
      }
    }
  }

  private void lookUp(
      PeerUrl url, int round, FrameHandler handler, Consumer<DisconnectReason> failed) {
    Runnable next;
    try {
      var addresses = lookup.lookUp(url.host());
      var address = addresses.get(Math.floorMod(round, addresses.size()));
      next = () -> connect(new InetSocketAddress(address, url.port()), url, handler, failed);
    } catch (UnknownHostException e) {
      next = () -> failed.accept(unreachable("failed to resolve host " + url.host()));
    }
    try {
      sockets.loop().execute(next);
    } catch (RejectedExecutionException e) {
      // The transport has stopped meanwhile, and needs no answer.
    }
  }

  private void connect(
      SocketAddress address, PeerUrl url, FrameHandler handler, Consumer<DisconnectReason> failed) {
    sockets
        .dialler(url, timing.connectTimeout(), handler, failed)
        .connect(address)
        .addListener(
            (ChannelFuture future) -> {
              if (!future.isSuccess()) {
                failed.accept(reasonOf(future.cause()));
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
