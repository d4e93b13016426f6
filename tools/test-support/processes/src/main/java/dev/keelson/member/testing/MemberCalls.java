package dev.keelson.member.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** What a test must ask of its members, as JSON over HTTP: so no client is needed. */
final class MemberCalls {
  private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(10);
  private static final Pattern LEADS =
      Pattern.compile("\"member_id\":\"(\\d+)\".*\"leader\":\"\\1\"", Pattern.DOTALL);

  private record Response(int statusCode, String body) {}

  private MemberCalls() {}

  /** Whether it answers a linearizable read. */
  static boolean serves(String endpoint) {
    // With authentication enabled, the read has reached the check of its caller.
    return call(endpoint, "kv/range", "{\"key\":\"AA==\"}")
        .filter(
            answer ->
                answer.statusCode() == 200 || answer.body().contains("etcdserver: user name is"))
        .isPresent();
  }

  static boolean leads(String endpoint) {
    return call(endpoint, "maintenance/status", "{}")
        .filter(answer -> LEADS.matcher(answer.body()).find())
        .isPresent();
  }

  static void addLearner(String endpoint, String peerUrl) {
    var request = "{\"peerURLs\":[\"" + peerUrl + "\"],\"isLearner\":true}";
    var answer = call(endpoint, "cluster/member/add", request);
    if (answer.isEmpty() || answer.get().statusCode() != 200) {
      throw new IllegalStateException(
          "no learner was added: " + answer.map(Response::body).orElse("no answer"));
    }
  }

  /** The JDK's newer HttpClient cannot read the trailers that etcd sends with an error. */
  private static Optional<Response> call(String endpoint, String method, String json) {
    try {
      var url = URI.create("http://" + endpoint + "/v3/" + method).toURL();
      var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
      try {
        connection.setConnectTimeout((int) ANSWERS_WITHIN.toMillis());
        connection.setReadTimeout((int) ANSWERS_WITHIN.toMillis());
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        byte[] request = json.getBytes(UTF_8);
        // Also keeps the JDK from sending the request a second time.
        connection.setFixedLengthStreamingMode(request.length);
        connection.getOutputStream().write(request);
        int status = connection.getResponseCode();
        var body = status < 400 ? connection.getInputStream() : connection.getErrorStream();
        return Optional.of(
            new Response(status, body == null ? "" : new String(body.readAllBytes(), UTF_8)));
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
