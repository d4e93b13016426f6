package dev.keelson.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class PlotTest {
  private static Plot plot(List<Plot.Line> lines) {
    return new Plot(
        "puts <fast> & \"slow\"",
        400,
        200,
        new Plot.Axis("seconds", Scale.LINEAR),
        new Plot.Axis("ms", Scale.LINEAR),
        lines,
        List.of(new Plot.Mark(5, "<later>")));
  }

  private static Plot.Line line(String label, double... values) {
    var points = new ArrayList<Plot.Point>();
    for (double value : values) {
      points.add(new Plot.Point(points.size() * 5.0, value));
    }
    return new Plot.Line(label, "line", points);
  }

  @Test
  void isWellFormedWhateverTheTextsSay() throws Exception {
    String svg = plot(List.of(line("a<b", 1, 2), line("c", 2, 1))).svg();

    var root =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(svg)))
            .getDocumentElement();

    assertThat(root.getAttribute("aria-label")).isEqualTo("puts <fast> & \"slow\"");
    assertThat(root.getTextContent()).contains("a<b", "<later>");
  }

  @Test
  void namesOfMarksAreHorizontalOnlyIfTheyFit() {
    assertThat(plot(List.of(line("a", 1, 2))).svg()).contains("rotate(0)");

    var axis = new Plot.Axis("", Scale.LINEAR);
    var crowded = Collections.nCopies(3, new Plot.Mark(1, "a name"));
    assertThat(new Plot("", 400, 200, axis, axis, List.of(line("a", 1, 2)), crowded).svg())
        .contains("rotate(90)")
        .doesNotContain("rotate(0)");
  }

  @Test
  void lineIsInterruptedWhereAValueIsMissing() {
    String svg = plot(List.of(line("a", 0, 10, Double.NaN, 10, 0))).svg();

    // The plot is from 52 to 308 across, and from 162 up to 24.
    assertThat(svg).contains("d=\"M52.0 162.0h.1L116.0 52.0M244.0 52.0h.1L308.0 162.0\"");
  }

  @Test
  void namesOfLinesThatEndTogetherStandApart() {
    String svg = plot(List.of(line("a", 1, 5), line("b", 2, 5), line("c", 9, 5))).svg();

    var heights =
        Pattern.compile("class=\"line\" x=\"313.0\" y=\"([0-9.]+)\"")
            .matcher(svg)
            .results()
            .map(found -> Double.parseDouble(found.group(1)))
            .sorted()
            .toList();
    assertThat(heights).hasSize(3);
    assertThat(heights.get(1) - heights.get(0)).isGreaterThanOrEqualTo(14);
    assertThat(heights.get(2) - heights.get(1)).isGreaterThanOrEqualTo(14);
  }

  @Test
  void withoutAPointThereIsNoPlot() {
    assertThat(plot(List.of(line("a", Double.NaN))).svg()).isEmpty();
    assertThat(plot(List.of()).svg()).isEmpty();
  }
}
