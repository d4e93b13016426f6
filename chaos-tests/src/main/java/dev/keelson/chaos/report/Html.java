package dev.keelson.chaos.report;

import java.util.List;

/** Escapes text for HTML pages. */
final class Html {
  private Html() {}

  /** Keys and values may hold anything: it must show as text. */
  static String text(String raw) {
    var safe = new StringBuilder(raw.length() + 16);
    for (int i = 0; i < raw.length(); i++) {
      char c = raw.charAt(i);
      switch (c) {
        case '<' -> safe.append("&lt;");
        case '>' -> safe.append("&gt;");
        case '&' -> safe.append("&amp;");
        case '"' -> safe.append("&quot;");
        case '\'' -> safe.append("&#39;");
        default -> safe.append(c);
      }
    }
    return safe.toString();
  }

  static String paragraph(String raw) {
    return "<p>" + text(raw) + "</p>";
  }

  /** A table of texts, whose first row is the header. */
  static String table(List<List<String>> rows) {
    var table = new StringBuilder("<table>");
    String cell = "th";
    for (List<String> row : rows) {
      table.append("<tr>");
      for (String value : row) {
        table.append("<%1$s>%2$s</%1$s>".formatted(cell, text(value)));
      }
      table.append("</tr>");
      cell = "td";
    }
    return table.append("</table>").toString();
  }

  static String page(String title, String style, String body) {
    return "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">"
        + "<meta name=\"viewport\" content=\"width=device-width\"><title>"
        + text(title)
        + "</title><style>body{font:14px system-ui,sans-serif;margin:2em;color:#222}"
        + "table{border-collapse:collapse;margin:1em 0}"
        + "td,th{padding:.2em .8em;text-align:left;border-bottom:1px solid #ddd}"
        + "pre{background:#f6f6f6;padding:1em;overflow:auto}"
        + ".violated{color:#b00020;font-weight:bold}.invalid{color:#9a6700;font-weight:bold}"
        + ".passed{color:#1a7f37;font-weight:bold}"
        + style
        + "</style></head><body><h1>"
        + text(title)
        + "</h1>"
        + body
        + "</body></html>\n";
  }
}
