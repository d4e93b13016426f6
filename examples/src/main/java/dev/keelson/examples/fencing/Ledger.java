package dev.keelson.examples.fencing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * A resource outside Keelson, such as a database, to which only the leader may write. The ledger
 * knows nothing of the election. It only remembers the highest fencing token that it has seen.
 *
 * <p>A write is a POST request with the header {@code Writer}, and optionally {@code Token}.
 */
public final class Ledger implements AutoCloseable {
  static final int ACCEPTED = 204;
  static final int REJECTED = 409;
  private static final int MALFORMED = 400;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private final Consumer<String> log;
  private long highestToken;

  /** Starts the ledger, which logs one line for each write. */
  Ledger(InetSocketAddress address, Consumer<String> log) throws IOException {
    this.log = log;
    server = HttpServer.create(address, 0);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  /** Listens on the port in the environment variable {@code PORT}, by default 8080. */
  public static void main(String[] arguments) throws IOException {
    int port = Integer.parseInt(System.getenv().getOrDefault("PORT", "8080"));
    var ledger = new Ledger(new InetSocketAddress(port), System.out::println);
    System.err.println("listening on port " + ledger.port());
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String writer = exchange.getRequestHeaders().getFirst("Writer");
      String token = exchange.getRequestHeaders().getFirst("Token");
      int status;
      if (writer == null || (token != null && !token.matches("\\d{1,18}"))) {
        status = MALFORMED;
      } else {
        status = token == null ? write(writer) : write(writer, Long.parseLong(token));
      }
      exchange.sendResponseHeaders(status, -1);
    }
  }

  /** Without a token, the ledger cannot distinguish the old leader from the new one. */
  private synchronized int write(String writer) {
    log.accept("accepted " + writer + " without a token");
    return ACCEPTED;
  }

  /** The check and the write must be one atomic step. */
  private synchronized int write(String writer, long token) {
    if (token < highestToken) {
      log.accept("rejected " + writer + " with token " + token + ", lower than " + highestToken);
      return REJECTED;
    }
    highestToken = token;
    log.accept("accepted " + writer + " with token " + token);
    return ACCEPTED;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdown();
  }
}
