package dev.keelson.cli.usage;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.print.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** Formatting that the reports of {@code du} and {@code top} share. */
final class Reports {
  private static final int MINUTE = 60;

  private Reports() {}

  /** Aligns the figures to the right. The last cell is a name of any length. */
  static List<String> table(List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size() - 1];
    for (var row : rows) {
      for (int column = 0; column < widths.length; column++) {
        widths[column] = Math.max(widths[column], row.get(column).length());
      }
    }
    var lines = new ArrayList<String>();
    rows.forEach(row -> lines.add(line(row, widths)));
    return lines;
  }

  /** One row of a table whose columns have at least these widths. */
  static String line(List<String> row, int[] widths) {
    var line = new StringBuilder();
    for (int column = 0; column < row.size() - 1; column++) {
      String cell = row.get(column);
      line.repeat(' ', Math.max(0, widths[column] - cell.length())).append(cell).append("  ");
    }
    return line.append(row.getLast()).toString();
  }

  /** Such as {@code 40s} or {@code 15m}. */
  static String period(long seconds) {
    if (seconds < 2 * MINUTE) {
      return seconds + "s";
    }
    long minutes = seconds / MINUTE;
    return minutes < 2 * MINUTE ? minutes + "m" : minutes / MINUTE + "h";
  }

  /** Adds a number, even if it is 0. */
  static void number(JsonObject json, String name, long value) {
    json.raw(name, Long.toString(value));
  }

  /** Adds a text, even if it is empty. */
  static void text(JsonObject json, String name, String value) {
    if (value.isEmpty()) {
      json.raw(name, "\"\"");
    } else {
      json.text(name, value);
    }
  }

  /** Adds a key as text, which may have replaced bytes, and in its exact forms. */
  static void key(JsonObject json, String name, ByteString key) {
    text(json, name, key.toStringUtf8());
    json.keyForms(name, key);
  }
}
