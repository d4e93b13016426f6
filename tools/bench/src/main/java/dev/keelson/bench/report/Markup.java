package dev.keelson.bench.report;

/** Text in HTML, SVG and Markdown. */
public final class Markup {
  private Markup() {}

  /** One line of Markdown, for the output of other programs, which must not become markup. */
  public static String plain(String text) {
    return text.replaceAll("\\s+", " ").replaceAll("[\\\\|<`*\\[]", "\\\\$0");
  }

  /** The text, so that none of it is taken for markup. */
  public static String escaped(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
