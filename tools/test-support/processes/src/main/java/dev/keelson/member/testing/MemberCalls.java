package dev.keelson.member.testing;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** What a test must ask of its members, as JSON over HTTP: so no client is needed. */
final class MemberCalls {
  private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(10);
  private static final Pattern LEADS =
      Pattern.compile("\"member_id\":\"(\\d+)\".*\"leader\":\"\\1\"", Pattern.DOTALL);

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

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
          "no learner was added: " + answer.map(HttpResponse::body).orElse("no answer"));
    }
  }

  private static Optional<HttpResponse<String>> call(String endpoint, String method, String json) {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + endpoint + "/v3/" + method))
            .timeout(ANSWERS_WITHIN)
            .POST(BodyPublishers.ofString(json))
            .build();
    try {
      return Optional.of(HTTP.send(request, BodyHandlers.ofString()));
    } catch (IOException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
