package dev.keelson.server.support.values;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.resolver.Resolver;

/** Prints decoded values. */
final class Rendering {
  private static final int HEX_ROW = 16;

  /** Indentation can make the text of a deeply nested value a hundred times its size. */
  private static final int MAX_INDENTED_LINES = 4_000_000;

  /** Booleans for kubectl, but not for SnakeYAML's resolver. */
  private static final Set<String> SHORT_BOOLEANS = Set.of("y", "Y", "n", "N");

  private static final Resolver RESOLVER = new Resolver();
  private static final Gson GSON =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().serializeNulls().create();

  private Rendering() {}

  static String json(JsonElement element) throws UndecodableException {
    checkIndentation(element);
    return GSON.toJson(element) + "\n";
  }

  /** In the style of kubectl: sorted names, and double quotes around ambiguous strings. */
  static String yaml(JsonElement element) throws UndecodableException {
    checkIndentation(element);
    var options = new DumperOptions();
    options.setSplitLines(false);
    var text = new StringWriter();
    new Yaml(options).serialize(node(element), text);
    return text.toString();
  }

  static String hex(ByteString bytes) {
    var format = HexFormat.ofDelimiter(" ");
    var text = new StringBuilder();
    for (int offset = 0; offset < bytes.size(); offset += HEX_ROW) {
      byte[] row = bytes.substring(offset, Math.min(bytes.size(), offset + HEX_ROW)).toByteArray();
      text.append(format.toHexDigits(offset)).append("  ").append(format.formatHex(row));
      text.repeat(' ', 3 * (HEX_ROW - row.length) + 2);
      for (byte next : row) {
        text.append(next >= ' ' && next <= '~' ? (char) next : '.');
      }
      text.append('\n');
    }
    return text.toString();
  }

  private static void checkIndentation(JsonElement element) throws UndecodableException {
    if (indentation(element, 0) > MAX_INDENTED_LINES) {
      throw new UndecodableException("it has too many deeply nested lines");
    }
  }

  /** The sum of the depths of all lines. */
  private static long indentation(JsonElement element, int depth) {
    var children =
        switch (element) {
          case JsonObject object -> object.asMap().values();
          case JsonArray array -> array.asList();
          default -> null;
        };
    if (children == null) {
      return element.isJsonNull() ? depth : depth * (1 + element.getAsString().lines().count());
    }
    return depth + children.stream().mapToLong(child -> indentation(child, depth + 1)).sum();
  }

  private static Node node(JsonElement element) {
    return switch (element) {
      case JsonObject object ->
          new MappingNode(
              Tag.MAP,
              object.entrySet().stream()
                  .sorted(Map.Entry.comparingByKey())
                  .map(field -> new NodeTuple(string(field.getKey()), node(field.getValue())))
                  .toList(),
              FlowStyle.BLOCK);
      case JsonArray array ->
          new SequenceNode(
              Tag.SEQ, array.asList().stream().map(Rendering::node).toList(), FlowStyle.BLOCK);
      case JsonPrimitive text when text.isString() -> string(text.getAsString());
      default -> {
        String literal = element.toString();
        yield new ScalarNode(implicitTag(literal), literal, null, null, ScalarStyle.PLAIN);
      }
    };
  }

  private static Node string(String text) {
    boolean plain = implicitTag(text).equals(Tag.STR) && !SHORT_BOOLEANS.contains(text);
    var style = plain ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED;
    return new ScalarNode(
        Tag.STR, text, null, null, text.contains("\n") ? ScalarStyle.LITERAL : style);
  }

  private static Tag implicitTag(String text) {
    return RESOLVER.resolve(NodeId.scalar, text, true);
  }
}
