package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** One process of the packaged service. Its log is in {@code target}. */
final class Instance implements AutoCloseable {
  private static final Pattern PORT = Pattern.compile("Tomcat started on port (\\d+) ");
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final Process process;
  private final Path log;

  Instance(String name, List<String> endpoints) throws IOException {
    log = Path.of("target", name + ".log");
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                "target/invoices-1.jar",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--keelson.endpoints=" + String.join(",", endpoints))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  boolean hasStarted() throws IOException {
    String text = Files.readString(log);
    assertThat(process.isAlive()).as(text).isTrue();
    return text.contains("Started InvoiceService");
  }

  HttpResponse<String> get(String path) throws IOException {
    return send("GET", path).join();
  }

  CompletableFuture<HttpResponse<String>> issue() throws IOException {
    return send("POST", "/invoices");
  }

  private CompletableFuture<HttpResponse<String>> send(String method, String path)
      throws IOException {
    String port = PORT.matcher(Files.readString(log)).results().findFirst().orElseThrow().group(1);
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .method(method, BodyPublishers.noBody())
            .timeout(Duration.ofMinutes(2));
    return HTTP.sendAsync(request.build(), BodyHandlers.ofString());
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
