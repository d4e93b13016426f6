package dev.keelson.server.api.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.Map;

/**
 * Sends the answer of one request. Confined to the connection's thread; ignores calls once the
 * request is over.
 */
public interface HttpExchange {
  EventLoop loop();

  /** Sends a complete answer. */
  void reply(HttpReply reply);

  /** Begins an answer of unknown length. */
  void start(String contentType, Map<String, String> headers);

  /** Sends a part of the answer that was begun. */
  void send(ByteBuf part);

  /**
   * Sends a piece of one message. Only a WebSocket marks where its messages end.
   *
   * @param last whether the piece ends the message
   */
  default void send(ByteBuf piece, boolean last) {
    send(piece);
  }

  /** Ends the response after the pieces that were sent, so that it is visibly incomplete. */
  void abort();

  /** Ends the answer that was begun. */
  void finish();

  /** Resumes a request body that its receiver has paused. */
  void readOn();

  /** Whether the client keeps up; a sender pauses while it does not. */
  boolean isWritable();
}
