package dev.keelson.server.api.http;

/** Answers GET requests for one path. Runs on the connection's thread and must not block. */
@FunctionalInterface
public interface HttpEndpoint {
  void answer(HttpQuery query);
}
