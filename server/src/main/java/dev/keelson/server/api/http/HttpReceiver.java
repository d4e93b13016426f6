package dev.keelson.server.api.http;

import io.netty.buffer.ByteBuf;

/** Receives the body and the end of one request, on the connection's thread. */
public interface HttpReceiver {
  /** Ignores everything. */
  HttpReceiver NOBODY =
      new HttpReceiver() {
        @Override
        public boolean body(ByteBuf part) {
          return true;
        }

        @Override
        public void bodyEnded() {}
      };

  /**
   * Receives a part of the body, valid until this returns.
   *
   * @return false to pause the body until {@link HttpExchange#readOn}
   */
  boolean body(ByteBuf part);

  void bodyEnded();

  /**
   * The last part ended a message. Over a WebSocket a body has many, and ends with the connection.
   */
  default void messageEnded() {
    bodyEnded();
  }

  /** The client keeps up again. */
  default void writable() {}

  /** The request is over: answered, or its client has gone. Called exactly once, and last. */
  default void ended(boolean answered) {}
}
