package dev.keelson.server.replication.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import java.util.List;

/** The options of TCP connections. Netty closes a connection if a bootstrap's option is refused. */
public final class SocketOptions {
  private SocketOptions() {}

  /** Sets the options that the system allows. */
  public static void prefer(Channel channel) {
    if (channel instanceof SocketChannel) {
      for (var option : List.of(ChannelOption.SO_KEEPALIVE, ChannelOption.TCP_NODELAY)) {
        try {
          channel.config().setOption(option, true);
        } catch (ChannelException e) {
          // The connection works without the option.
        }
      }
    }
  }
}
