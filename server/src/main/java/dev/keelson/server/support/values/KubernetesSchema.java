package dev.keelson.server.support.values;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * The fields of Kubernetes' built-in types, loaded on first use. {@code
 * tools/build/kubernetes-schema.sh} writes the file and describes its format.
 */
final class KubernetesSchema {
  /**
   * @param name the JSON name; empty if the field is inlined into its parent
   * @param omitsZero whether kubectl omits a zero value
   * @param required whether kubectl prints null for an absent value
   */
  record Field(String name, Shape shape, String type, boolean omitsZero, boolean required) {}

  enum Shape {
    SINGLE,
    LIST,
    MAP
  }

  private static final Pattern FIELD =
      Pattern.compile("(\\d+):([^:?!]*)([?!]?):(\\[]|\\{})?(\\S+)");
  private static final Map<String, String> LINES = readLines();
  private static final Map<String, Map<Integer, Field>> PARSED = new ConcurrentHashMap<>();

  private KubernetesSchema() {}

  /** For example "networking.v1.Ingress" for networking.k8s.io/v1. */
  static String typeOf(String apiVersion, String kind) {
    String qualified = apiVersion.contains("/") ? apiVersion : "core/" + apiVersion;
    return qualified.replaceFirst("(\\.[^/]*)?/", ".") + "." + kind;
  }

  static boolean knows(String type) {
    return LINES.containsKey(type);
  }

  /** By field number; empty for an unknown type. */
  static Map<Integer, Field> fields(String type) {
    return knows(type) ? PARSED.computeIfAbsent(type, KubernetesSchema::parse) : Map.of();
  }

  private static Map<Integer, Field> parse(String type) {
    var fields = new HashMap<Integer, Field>();
    var match = FIELD.matcher(LINES.getOrDefault(type, ""));
    while (match.find()) {
      var shape = match.group(4) == null ? Shape.SINGLE : shape(match.group(4));
      String target = match.group(5);
      if (Character.isUpperCase(target.charAt(0))) {
        target = type.substring(0, type.lastIndexOf('.') + 1) + target;
      }
      String flag = match.group(3);
      fields.put(
          Integer.valueOf(match.group(1)),
          new Field(match.group(2), shape, target, flag.equals("?"), flag.equals("!")));
    }
    return fields;
  }

  private static Shape shape(String marker) {
    return marker.equals("[]") ? Shape.LIST : Shape.MAP;
  }

  private static Map<String, String> readLines() {
    try (var in = KubernetesSchema.class.getResourceAsStream("kubernetes-schema.txt")) {
      var lines = new HashMap<String, String>();
      new String(requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .forEach(line -> lines.put(line.split(" ", 2)[0], line));
      return lines;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
