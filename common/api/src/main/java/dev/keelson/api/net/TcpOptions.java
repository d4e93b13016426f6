package dev.keelson.api.net;

import java.net.Socket;
import java.net.SocketException;

/** Socket options that a sandbox may refuse. */
public final class TcpOptions {
  private TcpOptions() {}

  /** Sends small writes at once, if the system allows it. */
  public static void preferNoDelay(Socket socket) {
    try {
      socket.setTcpNoDelay(true);
    } catch (SocketException e) {
      // The connection works without the option. If it is closed, its next use reports that.
    }
  }
}
