package dev.keelson.cli.ctl.print;

import java.util.Map;
import java.util.TreeMap;

/**
 * A line of a command that tells how far it is.
 *
 * @param event what kind of news it is
 * @param figures by their names
 */
public record NewsAnswer(String event, String text, Map<String, Long> figures) implements Answer {
  @Override
  public void simple(Output out) {
    out.escapedLine(text);
  }

  @Override
  public String json() {
    return JsonObject.of(
        json -> {
          var _ = json.text("event", event);
          new TreeMap<>(figures).forEach((name, value) -> json.raw(name, Long.toString(value)));
          var _ = json.text("text", text);
        });
  }
}
