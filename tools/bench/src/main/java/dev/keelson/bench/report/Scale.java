package dev.keelson.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Where values stand on an axis, and which of them are written beside it. */
public enum Scale {
  /** From 0 on. */
  LINEAR,
  /** By powers of ten; values above 0 alone. */
  LOGARITHMIC,
  /** Shares of a whole, each further nine as far away as the last one. */
  NINES;

  private static final int STEPS = 4;

  /** Stands for 0 on a logarithmic axis, which has none. */
  private static final double LEAST = 1e-6;

  record Tick(double value, String text) {}

  /** Grows with the value. */
  double place(double value) {
    return switch (this) {
      case LINEAR -> value;
      case LOGARITHMIC -> Math.log10(Math.max(value, LEAST));
      case NINES -> -Math.log10(1 - value);
    };
  }

  /** In order; the first and the last one enclose all values between these. */
  List<Tick> ticks(double least, double most) {
    return switch (this) {
      case LINEAR -> linear(most > 0 ? most : 1);
      case LOGARITHMIC -> logarithmic(Math.max(least, LEAST), most);
      case NINES ->
          Stream.of("0", "50", "90", "99", "99.9", "99.99")
              .map(percent -> new Tick(Double.parseDouble(percent) / 100, percent))
              .toList();
    };
  }

  private static List<Tick> linear(double most) {
    double rough = most / STEPS;
    double power = Math.pow(10, Math.floor(Math.log10(rough)));
    double step =
        DoubleStream.of(1, 2, 5, 10)
            .map(factor -> factor * power)
            .filter(size -> size >= rough * 0.999)
            .findFirst()
            .orElse(rough);
    var ticks = new ArrayList<Tick>();
    for (int i = 0; i == 0 || ticks.getLast().value() < most; i++) {
      ticks.add(tick(i * step));
    }
    return ticks;
  }

  /** Powers of ten, and for a narrow range twice and five times of them, too. */
  private static List<Tick> logarithmic(double least, double most) {
    boolean narrow = most / least < 300;
    var ticks = new ArrayList<Tick>();
    for (int power = (int) Math.floor(Math.log10(least)); ; power++) {
      for (int factor : narrow ? new int[] {1, 2, 5} : new int[] {1}) {
        double value = factor * Math.pow(10, power);
        if (value <= least * 1.001) {
          ticks.clear();
        }
        ticks.add(tick(value));
        if (value >= most && ticks.size() > 1) {
          return ticks;
        }
      }
    }
  }

  private static Tick tick(double value) {
    var rounded = new BigDecimal(value, new MathContext(3));
    return new Tick(
        value,
        value >= 1_000
            ? String.format(Locale.ROOT, "%,.0f", value)
            : rounded.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString());
  }
}
