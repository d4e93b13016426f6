package dev.keelson.server.api.http;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A GET request and its answer.
 *
 * @param path the part after the route: empty, or beginning with a slash
 * @param parameters of the query, each with its values in their order
 * @param connection runs work on the connection's thread
 * @param reply takes exactly one answer, on any thread
 */
public record HttpQuery(
    String path,
    Map<String, List<String>> parameters,
    Executor connection,
    Consumer<HttpReply> reply) {

  boolean has(String name) {
    return parameters.containsKey(name);
  }

  List<String> all(String name) {
    return parameters.getOrDefault(name, List.of());
  }

  boolean isTrue(String name) {
    return all(name).contains("true");
  }
}
