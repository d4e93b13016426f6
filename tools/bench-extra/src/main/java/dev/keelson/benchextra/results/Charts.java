package dev.keelson.benchextra.results;

import dev.keelson.bench.report.Markup;
import dev.keelson.bench.suite.Store;

/** The plot as an SVG file. It has its own background, so it is legible on any page. */
record Charts(Figures figures) {
  /** Fits a phone without scaling. */
  private static final int WIDTH = 340;

  private static final int MARGIN = 8;
  private static final int ROW = 14;
  private static final int BAR_START = 52;
  private static final int LONGEST_BAR = 210;

  /** Okabe and Ito's colours, which colour-blind readers can distinguish. */
  private static final String STYLE =
      """
      <style>
      svg { font: 12px Helvetica, Arial, sans-serif }
      .back { fill: #fff } text { fill: #1f2328 } .title { font-weight: 600 }
      .etcd { fill: #d55e00 } .jvm { fill: #0072b2 } .native { fill: #009e73 }
      @media (prefers-color-scheme: dark) {
        .back { fill: #0d1117 } text { fill: #e6edf3 }
        .etcd { fill: #f0a030 } .jvm { fill: #56b4e9 } .native { fill: #3fc79a }
      }
      </style>
      """;

  /** A bar for each store. The bars of a figure start at zero, and have their own scale. */
  String headlines() {
    var body = new StringBuilder();
    int y = 0;
    for (var headline : Headline.measuredIn(figures)) {
      var metric = headline.metric();
      y += ROW + MARGIN;
      body.append(text(MARGIN, y, "title", headline.label()));
      double largest =
          Figures.STORES.stream()
              .mapToDouble(store -> figures.median(metric, store))
              .max()
              .orElse(1);
      for (String store : Figures.STORES) {
        y += ROW;
        int length = (int) Math.ceil(LONGEST_BAR * figures.median(metric, store) / largest);
        body.append(text(MARGIN, y, "", Figures.name(store).replace("Keelson ", "")));
        body.append(
            "<rect class=\"%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"10\"/>\n"
                .formatted(style(store), BAR_START, y - 9, length));
        body.append(
            text(BAR_START + length + 4, y, "", figures.marked(metric, store).replace("*", "")));
      }
    }
    y += ROW + MARGIN;
    body.append(text(MARGIN, y, "", "✓ Keelson is better than etcd. ✗ Keelson is worse."));
    return file("Headline figures of etcd and Keelson", y + ROW, body.toString());
  }

  private static String text(int x, int y, String style, String words) {
    return "<text class=\"%s\" x=\"%s\" y=\"%s\">%s</text>\n"
        .formatted(style, x, y, Markup.escaped(words));
  }

  private static String style(String store) {
    return switch (store) {
      case Store.KEELSON -> "jvm";
      case Store.NATIVE -> "native";
      default -> "etcd";
    };
  }

  private static String file(String title, int height, String body) {
    return """
    <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s">
    <title>%3$s</title>
    %4$s<rect class="back" width="100%%" height="100%%" rx="6"/>
    %5$s</svg>
    """
        .formatted(WIDTH, height, title, STYLE, body);
  }
}
