package dev.keelson.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Serves the progress of a migration in Prometheus's text format, on a thread of its own. */
final class MigrationMetrics implements Consumer<News>, AutoCloseable {
  private static final int REQUEST_TIMEOUT_MILLIS = 2_000;
  private static final int MAX_REQUEST_BYTES = 16 << 10;

  private record Progress(Map<String, Long> figures, long nanos) {}

  private final ServerSocket listener;
  private final Timing timing;
  private volatile Progress progress;

  /**
   * Listens from now on.
   *
   * @param address {@code HOST:PORT}, {@code :PORT} or an HTTP URL
   */
  MigrationMetrics(String address, Timing timing) throws IOException {
    this.timing = timing;
    this.progress = new Progress(Map.of(), timing.nanos());
    var socket = parse(address);
    this.listener = new ServerSocket();
    try {
      listener.setReuseAddress(true);
      listener.bind(socket);
    } catch (IOException e) {
      listener.close();
      throw e;
    }
    Thread.ofPlatform().name("migrate-metrics").daemon().start(this::serve);
  }

  private static InetSocketAddress parse(String address) throws IOException {
    try {
      var url =
          URI.create(
              "http://" + address.replaceFirst("^http://", "").replaceFirst("^:", "0.0.0.0:"));
      return new InetSocketAddress(url.getHost(), url.getPort());
    } catch (IllegalArgumentException e) {
      throw new IOException("expected HOST:PORT, such as 127.0.0.1:9379", e);
    }
  }

  int port() {
    return listener.getLocalPort();
  }

  @Override
  public void accept(News news) {
    if (news.event() == News.Event.FOLLOWING) {
      progress = new Progress(news.figures(), timing.nanos());
    }
  }

  private void serve() {
    while (!listener.isClosed()) {
      try (Socket client = listener.accept()) {
        client.setSoTimeout(REQUEST_TIMEOUT_MILLIS);
        respond(client);
      } catch (IOException e) {
        // The client has gone, or the listener is closed.
      }
    }
  }

  private void respond(Socket client) throws IOException {
    var head = new StringBuilder();
    var in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
    while (head.length() < MAX_REQUEST_BYTES && head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        return;
      }
      head.append((char) next);
    }
    boolean isMetrics = head.toString().matches("(?s)GET /metrics[ ?].*");
    String body = isMetrics ? text() : "Only GET /metrics is served.\n";
    String response =
        ("HTTP/1.1 %s\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\n"
                + "Content-Length: %s\r\nConnection: close\r\n\r\n%s")
            .formatted(isMetrics ? "200 OK" : "404 Not Found", body.length(), body);
    client.getOutputStream().write(response.getBytes(UTF_8));
  }

  private String text() {
    var last = progress;
    long age = TimeUnit.NANOSECONDS.toSeconds(timing.nanos() - last.nanos);
    Function<String, Optional<Long>> figure = name -> Optional.ofNullable(last.figures.get(name));
    return gauge("status_age_seconds", "Time since both clusters last responded.", Optional.of(age))
        + gauge("revision", "The last copied revision.", figure.apply("revision"))
        + gauge("lag_revisions", "Revisions that are not copied yet.", figure.apply("behind"))
        + gauge(
            "lag_seconds",
            "Age of the oldest revision that is not copied yet.",
            figure.apply("behind_seconds"))
        + gauge(
            "comparison_age_seconds",
            "Time since the last complete comparison, which found no difference.",
            figure.apply("compared_seconds_ago").map(seconds -> seconds + age));
  }

  private static String gauge(String name, String help, Optional<Long> value) {
    return value
        .map(
            known ->
                "# HELP %1$s %2$s\n# TYPE %1$s gauge\n%1$s %3$s\n"
                    .formatted("keelson_migrate_" + name, help, known))
        .orElse("");
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
