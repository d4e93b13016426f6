package dev.keelson.benchextra.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.keelson.bench.suite.Gateway;
import dev.keelson.bench.suite.Members;
import dev.keelson.examples.kubernetes.ControlPlane;
import dev.keelson.examples.kubernetes.Programs;
import dev.keelson.examples.kubernetes.Scratch;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the start of an API server on a store with many objects. The API server writes one
 * object of each kind, and copies of those are written directly to the store.
 */
final class ApiServerStart {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int PER_TXN = 100;
  private static final String FIRST = "000000";
  private static final List<String> CACHED = List.of("pods", "secrets", "configmaps");
  private static final Pattern UID =
      Pattern.compile("([0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-)[0-9a-f]{12}");

  /** No controller manager runs, so there is no service account for the pods. */
  private static final List<String> FLAGS = List.of("--disable-admission-plugins=ServiceAccount");

  /** A kind of object, its share of all objects, and its JSON fields other than the metadata. */
  private record Kind(String resource, int percent, String fields) {
    String name() {
      return resource + "-" + FIRST;
    }
  }

  private static final List<Kind> KINDS =
      List.of(
          new Kind(
              "pods",
              40,
              """
              "spec":{"nodeName":"node-1","containers":[{"name":"web",
              "image":"registry.example/web:1.2.3","args":["--port=8080","--verbose"],
              "ports":[{"containerPort":8080}],
              "env":[{"name":"MODE","value":"production"},{"name":"SETTINGS","value":"%s"}],
              "resources":{"requests":{"cpu":"100m","memory":"128Mi"},"limits":{"memory":"256Mi"}},
              "readinessProbe":{"httpGet":{"path":"/ready","port":8080}},
              "volumeMounts":[{"name":"settings","mountPath":"/etc/web"}]}],
              "volumes":[{"name":"settings","configMap":{"name":"web"}}]}
              """
                  .formatted("s".repeat(500))),
          new Kind("secrets", 20, "\"stringData\":{\"token\":\"" + "t".repeat(900) + "\"}"),
          new Kind("configmaps", 20, "\"data\":{\"web\":\"" + "c".repeat(900) + "\"}"),
          new Kind(
              "events",
              20,
              """
              "involvedObject":{"kind":"Pod","namespace":"default","name":"web"},"reason":"Pulled",
              "type":"Normal","message":"Successfully pulled the image in 1.2 s","count":1
              """));

  private ApiServerStart() {}

  /** Returns the figures by their titles. */
  static Map<String, Double> run(Programs programs, Members members, int objects) throws Exception {
    createOriginals(programs, members);
    for (var kind : KINDS) {
      copy(members.gateway(0), kind, objects * kind.percent() / 100);
    }
    var figures = new LinkedHashMap<String, Double>();
    try (var scratch = Scratch.create();
        var plane = new ControlPlane(programs, scratch)) {
      var cpuBefore = members.cpuTime();
      long began = System.nanoTime();
      plane.startApiServer(members.endpoints(), FLAGS);
      ControlPlaneTrial.await("the API server to be ready", POLL, plane::isReady);
      figures.put("until the API server is ready, s", (System.nanoTime() - began) / 1e9);
      ControlPlaneTrial.await(
          "the watch caches to fill", POLL, () -> hasListed(plane.api().metrics()));
      figures.put("until it has listed all objects, s", (System.nanoTime() - began) / 1e9);
      figures.put("CPU time of the store, s", members.cpuTime().minus(cpuBefore).toMillis() / 1e3);
    }
    return figures;
  }

  static boolean hasListed(String metrics) {
    var caches =
        metrics
            .lines()
            .filter(line -> line.startsWith("apiserver_watch_cache_initializations_total{"))
            .toList();
    return CACHED.stream()
        .allMatch(
            kind -> caches.stream().anyMatch(line -> line.contains("resource=\"" + kind + "\"")));
  }

  private static void createOriginals(Programs programs, Members members) throws Exception {
    String namespace = "/api/v1/namespaces/default";
    try (var scratch = Scratch.create();
        var plane = new ControlPlane(programs, scratch)) {
      plane.startApiServer(members.endpoints(), FLAGS);
      ControlPlaneTrial.await(
          "the API server to be ready",
          POLL,
          () -> plane.isReady() && plane.api().get(namespace).has("metadata"));
      for (var kind : KINDS) {
        String object =
            """
            {"metadata":{"name":"%s","labels":{"app":"web","tier":"front"}},%s}
            """
                .formatted(kind.name(), kind.fields());
        plane.api().create(namespace + "/" + kind.resource(), object);
      }
    }
  }

  private static void copy(Gateway store, Kind kind, int count) throws IOException {
    String key = "/registry/" + kind.resource() + "/default/" + kind.name();
    var found = post(store, "range", "{\"key\":\"" + base64(key) + "\"}").getAsJsonArray("kvs");
    if (found == null) {
      throw new IOException("the API server did not store " + key);
    }
    String value = found.get(0).getAsJsonObject().get("value").getAsString();
    String object = new String(Base64.getDecoder().decode(value), ISO_8859_1);
    for (int from = 1; from < count; from += PER_TXN) {
      var puts =
          IntStream.range(from, Math.min(from + PER_TXN, count))
              .mapToObj(
                  number ->
                      "{\"request_put\":{\"key\":\"%s\",\"value\":\"%s\"}}"
                          .formatted(
                              base64(numbered(key, kind.name(), number)),
                              base64(numbered(object, kind.name(), number))));
      post(store, "txn", puts.collect(Collectors.joining(",", "{\"success\":[", "]}")));
    }
  }

  /** Replaces the name and the UID by others of the same length, which keeps the protobuf valid. */
  static String numbered(String bytes, String name, int number) {
    String digits = String.format(Locale.ROOT, "%06d", number);
    return UID.matcher(bytes.replace(name, name.replace(FIRST, digits)))
        .replaceAll("$1" + FIRST + digits);
  }

  private static JsonObject post(Gateway store, String call, String body) throws IOException {
    String response = store.ask("v3/kv/" + call, body);
    if (response.isEmpty()) {
      throw new IOException("cannot copy the objects: a " + call + " request failed");
    }
    return JsonParser.parseString(response).getAsJsonObject();
  }

  private static String base64(String bytes) {
    return Base64.getEncoder().encodeToString(bytes.getBytes(ISO_8859_1));
  }
}
