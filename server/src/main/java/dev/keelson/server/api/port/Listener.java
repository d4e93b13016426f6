package dev.keelson.server.api.port;

import dev.keelson.server.api.port.ListenAddress.Serves;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;

/** One listening socket, which accepts plaintext connections, TLS connections, or both. */
record Listener(SocketAddress socket, boolean plaintext, boolean tls, Serves serves) {
  /** Whether only this machine can connect. */
  boolean isLocal() {
    return !(socket instanceof InetSocketAddress inet) || inet.getAddress().isLoopbackAddress();
  }

  /** Merges the addresses that differ only in their scheme, and keeps the order. */
  static List<Listener> of(List<ListenAddress> addresses) {
    var listeners = new ArrayList<Listener>();
    for (var address : addresses) {
      var socket = address.socket();
      boolean anyPort = socket instanceof InetSocketAddress inet && inet.getPort() == 0;
      boolean both =
          !anyPort
              && addresses.contains(new ListenAddress(socket, !address.tls(), address.serves()));
      var listener =
          new Listener(socket, both || !address.tls(), both || address.tls(), address.serves());
      if (anyPort || !listeners.contains(listener)) {
        listeners.add(listener);
      }
    }
    return listeners;
  }
}
