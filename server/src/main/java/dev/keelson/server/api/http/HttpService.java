package dev.keelson.server.api.http;

import dev.keelson.server.api.call.ClientAccount;

/** Serves requests whose bodies and answers may be long. Runs on the connection's thread. */
@FunctionalInterface
public interface HttpService {
  /** Begins a request; the returned receiver gets its body. */
  HttpReceiver open(HttpHead head, HttpExchange exchange, ClientAccount account);

  /** The largest body, or message of a WebSocket, that is accepted. */
  default int maxBodyBytes() {
    return 64 << 10;
  }
}
