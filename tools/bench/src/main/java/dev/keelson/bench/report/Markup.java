package dev.keelson.bench.report;

/** Text in HTML and SVG. */
public final class Markup {
  private Markup() {}

  /** The text, so that none of it is taken for markup. */
  public static String escaped(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
