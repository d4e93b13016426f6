package dev.keelson.examples.kubernetes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The API of Kubernetes: objects as JSON over HTTP. Thread-safe. */
public final class Api implements AutoCloseable {
  static final int NOT_FOUND = 404;
  static final int GONE = 410;
  private static final int OK = 200;
  private static final int FIRST_ERROR = 400;
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** An answer that tells of an error. */
  static final class Refused extends IOException {
    private static final long serialVersionUID = 1L;

    private final int status;

    Refused(int status, String text) {
      super(status + " " + text);
      this.status = status;
    }

    int status() {
      return status;
    }
  }

  private final HttpClient client;
  private final URI server;
  private final String token;

  /**
   * @param authority has signed the server's certificate
   * @param token by which the server knows the caller
   */
  Api(URI server, Path authority, String token) throws IOException {
    this.client =
        HttpClient.newBuilder()
            .sslContext(trusting(authority))
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(PATIENCE)
            .build();
    this.server = server;
    this.token = token;
  }

  private static SSLContext trusting(Path authority) throws IOException {
    try (var file = Files.newInputStream(authority)) {
      var store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setCertificateEntry(
          "authority", CertificateFactory.getInstance("X.509").generateCertificate(file));
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      var context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  public JsonObject get(String path) throws IOException, InterruptedException {
    return call("GET", path, "application/json", "");
  }

  public void create(String path, String object) throws IOException, InterruptedException {
    call("POST", path, "application/json", object);
  }

  /** Changes some fields; lists are merged by the keys of their elements. */
  public void patch(String path, String change) throws IOException, InterruptedException {
    call("PATCH", path, "application/strategic-merge-patch+json", change);
  }

  void delete(String path) throws IOException, InterruptedException {
    call("DELETE", path, "application/json", "");
  }

  private JsonObject call(String method, String path, String type, String body)
      throws IOException, InterruptedException {
    var request =
        request(path)
            .header("Content-Type", type)
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    HttpResponse<String> answer = client.send(request.build(), BodyHandlers.ofString());
    if (answer.statusCode() >= FIRST_ERROR) {
      throw new Refused(answer.statusCode(), answer.body());
    }
    return JsonParser.parseString(answer.body()).getAsJsonObject();
  }

  /** Changes as they happen, until the server ends the answer. To be closed. */
  Stream<JsonObject> watch(String path) throws IOException, InterruptedException {
    HttpResponse<Stream<String>> answer =
        client.send(request(path).GET().build(), BodyHandlers.ofLines());
    if (answer.statusCode() != OK) {
      try (var text = answer.body()) {
        throw new Refused(answer.statusCode(), text.collect(Collectors.joining(" ")));
      }
    }
    return answer.body().map(line -> JsonParser.parseString(line).getAsJsonObject());
  }

  /** The server's metrics, in the text format of Prometheus. */
  public String metrics() throws IOException, InterruptedException {
    return client.send(request("/metrics").GET().build(), BodyHandlers.ofString()).body();
  }

  /** Whether the server has started. */
  boolean isReady() throws IOException, InterruptedException {
    return client.send(request("/readyz").GET().build(), BodyHandlers.discarding()).statusCode()
        == OK;
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(server.resolve(path))
        .timeout(PATIENCE)
        .header("Authorization", "Bearer " + token);
  }

  /** Breaks off all calls and watches. */
  @Override
  public void close() {
    client.shutdownNow();
  }
}
