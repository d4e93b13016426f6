package dev.keelson.server.maintenance.diagnosis;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/** The metrics of a member, as {@code GET /metrics} prints them. */
public record MetricsPage(List<Sample> samples) {
  /** Of a member that does not show any. */
  public static final MetricsPage EMPTY = new MetricsPage(List.of());

  /**
   * One line.
   *
   * @param labels as they are printed, without the braces
   */
  public record Sample(String name, String labels, double value) {
    /** The value of a label; empty if the sample does not have it. */
    public String label(String label) {
      var found = Pattern.compile("(?:^|,)" + label + "=\"([^\"]*)\"").matcher(labels);
      return found.find() ? found.group(1) : "";
    }

    /** The value of a label that holds a member id. */
    OptionalLong id(String label) {
      try {
        return OptionalLong.of(Long.parseUnsignedLong(label(label), 16));
      } catch (NumberFormatException e) {
        return OptionalLong.empty();
      }
    }
  }

  public MetricsPage {
    samples = List.copyOf(samples);
  }

  /** Reads the text; lines that are no samples are left out. */
  public static MetricsPage parse(String text) {
    var found = new ArrayList<Sample>();
    for (String line : text.lines().toList()) {
      int space = line.lastIndexOf(' ');
      if (line.startsWith("#") || space < 0) {
        continue;
      }
      String series = line.substring(0, space);
      int brace = series.indexOf('{');
      if (brace >= 0 && !series.endsWith("}")) {
        continue;
      }
      String name = brace < 0 ? series : series.substring(0, brace);
      String labels = brace < 0 ? "" : series.substring(brace + 1, series.length() - 1);
      try {
        found.add(new Sample(name, labels, Double.parseDouble(line.substring(space + 1))));
      } catch (NumberFormatException e) {
        // An infinity as Prometheus writes it, or no sample at all.
      }
    }
    return new MetricsPage(found);
  }

  /** All samples of this name. */
  public List<Sample> named(String name) {
    return samples.stream().filter(sample -> sample.name.equals(name)).toList();
  }

  /** Their values; none if the member does not have it. */
  public DoubleStream values(String name) {
    return named(name).stream().mapToDouble(Sample::value);
  }
}
