import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Base64;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/**
 * Copies an object that an API server of Kubernetes has stored: {@code Copies URL KEY COUNT}. The
 * copies have other names and uids of the same length, so that the encoding stays sound without
 * being understood: the number 000000 in the key becomes 000001 and so on wherever it follows the
 * same text, as does the end of the uid.
 */
final class Copies {
  private static final int PER_REQUEST = 100;
  private static final int AT_A_TIME = 4;
  private static final Pattern VALUE = Pattern.compile("\"value\": ?\"([^\"]*)\"");
  private static final Pattern UID =
      Pattern.compile("([0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-)[0-9a-f]{12}");

  public static void main(String[] arguments) throws Exception {
    var url = arguments[0];
    var key = arguments[1];
    int count = Integer.parseInt(arguments[2]);
    var name = key.substring(key.lastIndexOf('/') + 1);
    var stored = VALUE.matcher(post(url + "/v3/kv/range", "{\"key\":\"" + base64(key) + "\"}"));
    if (!stored.find() || !name.endsWith("000000")) {
      throw new IllegalArgumentException("no object with a name in 000000 at " + key);
    }
    var object = new String(Base64.getDecoder().decode(stored.group(1)), ISO_8859_1);
    var written = new ArrayList<Future<String>>();
    try (var threads = Executors.newFixedThreadPool(AT_A_TIME)) {
      for (int from = 1; from <= count; from += PER_REQUEST) {
        int first = from;
        int end = Math.min(from + PER_REQUEST, count + 1);
        written.add(
            threads.submit(() -> post(url + "/v3/kv/txn", puts(key, name, object, first, end))));
      }
    }
    for (var request : written) {
      request.get();
    }
  }

  private static String puts(String key, String name, String object, int from, int end) {
    var body = new StringBuilder("{\"success\":[");
    for (int number = from; number < end; number++) {
      var digits = "%06d".formatted(number);
      var newName = name.substring(0, name.length() - digits.length()) + digits;
      var copy = UID.matcher(object.replace(name, newName)).replaceAll("$1000000" + digits);
      body.append(number == from ? "" : ",")
          .append("{\"request_put\":{\"key\":\"")
          .append(base64(key.replace(name, newName)))
          .append("\",\"value\":\"")
          .append(base64(copy))
          .append("\"}}");
    }
    return body.append("]}").toString();
  }

  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private static String post(String url, String body) throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(URI.create(url)).POST(BodyPublishers.ofString(body));
    var response = CLIENT.send(request.build(), BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(response.body());
    }
    return response.body();
  }

  private static String base64(String bytes) {
    return Base64.getEncoder().encodeToString(bytes.getBytes(ISO_8859_1));
  }
}
