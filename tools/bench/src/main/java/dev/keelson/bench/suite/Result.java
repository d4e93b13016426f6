package dev.keelson.bench.suite;

import dev.keelson.bench.report.Course;
import dev.keelson.bench.report.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All that a suite has found.
 *
 * @param stores Keelson last
 * @param failures loads that could not be measured, each in a sentence
 */
record Result(
    Setting setting,
    Plan plan,
    List<Tested> stores,
    List<Trial> trials,
    List<Sample> samples,
    List<String> failures) {

  /** A store, and the version that it tells. */
  record Tested(Store store, String version) {
    String name() {
      return store.name();
    }
  }

  /**
   * A load on a store in one round.
   *
   * @param loopMicros what the calibration took just before
   */
  record Trial(Load load, String store, int round, double loopMicros, Measurement measured) {}

  /** One value of a reading. */
  record Sample(Reading reading, String store, double value) {}

  /** A figure that is no load's, with a value for each store. */
  record Single(Reading reading, List<Spread> spreads) {
    String title() {
      return reading.title();
    }

    List<Double> values() {
      return spreads.stream().map(Spread::median).toList();
    }
  }

  Result {
    stores = List.copyOf(stores);
    trials = List.copyOf(trials);
    samples = List.copyOf(samples);
    failures = List.copyOf(failures);
  }

  /** The loads that have rows of their own and were measured, in their order. */
  List<Load> rows() {
    return Stream.of(Load.values())
        .filter(load -> load.isRow() && trials.stream().anyMatch(trial -> trial.load() == load))
        .toList();
  }

  /** The median of the rounds; not a number if there is none. */
  double median(Load load, String store, ToDoubleFunction<Trial> figure) {
    return median(of(load, store).mapToDouble(figure));
  }

  double median(Load load, String store, Figure figure) {
    return median(load, store, figure::of);
  }

  Spread spread(Load load, String store, Figure figure) {
    return Spread.of(of(load, store).mapToDouble(figure::of));
  }

  /** Two stores whose figures are divided, by their positions in {@link #stores}. */
  record Pair(String label, int numerator, int denominator) {}

  /** Each Keelson to the other store, and the native program to the JVM. */
  List<Pair> pairs() {
    return switch (stores.size()) {
      case 1 -> List.of();
      case 2 -> List.of(new Pair("ratio", 1, 0));
      default -> {
        String peer = stores.getFirst().name();
        yield List.of(
            new Pair("JVM/" + peer, 2, 0),
            new Pair("native/" + peer, 1, 0),
            new Pair("native/JVM", 1, 2));
      }
    };
  }

  double ratio(Load load, Figure figure, Pair pair) {
    return median(load, stores.get(pair.numerator()).name(), figure)
        / median(load, stores.get(pair.denominator()).name(), figure);
  }

  /** The median of each second over the rounds. */
  List<Double> eachSecond(Load load, String store, ToDoubleFunction<Course.Second> figure) {
    return medians(
        of(load, store)
            .map(trial -> trial.measured().course().seconds())
            .map(seconds -> seconds.stream().mapToDouble(figure).toArray())
            .toList());
  }

  /** The median latency of each of {@link Course#SHARES}, in microseconds. */
  List<Double> latencies(Load load, String store) {
    return medians(
        of(load, store)
            .map(trial -> trial.measured().course().latencyMicros())
            .map(all -> all.stream().mapToDouble(Double::doubleValue).toArray())
            .toList());
  }

  private Stream<Trial> of(Load load, String store) {
    return trials.stream().filter(trial -> trial.load() == load && trial.store().equals(store));
  }

  private static List<Double> medians(List<double[]> rounds) {
    int length = rounds.stream().mapToInt(round -> round.length).max().orElse(0);
    return IntStream.range(0, length)
        .mapToObj(i -> median(rounds.stream().filter(r -> r.length > i).mapToDouble(r -> r[i])))
        .toList();
  }

  /** Of those that are numbers. */
  static double median(DoubleStream values) {
    return Spread.of(values).median();
  }

  /** Those that were measured. */
  List<Single> singles() {
    var all = new ArrayList<Single>();
    all.add(
        single(Reading.IDLE_MEMORY, store -> of(Load.IDLE, store).mapToDouble(Figure.MEMORY::of)));
    var readings = Stream.concat(Reading.FIRST.stream(), samples.stream().map(Sample::reading));
    for (var reading : readings.filter(one -> !one.isSeries()).distinct().toList()) {
      all.add(single(reading, store -> values(reading, store)));
      if (reading.equals(Reading.FAILOVER)) {
        long kills = values(reading, stores.getLast().name()).count();
        var tail =
            Reading.of(reading.section(), "failover time, p99 of " + kills + " kills", "ms")
                .keyed("the same, p99 of " + kills + " kills, ms");
        all.add(single(tail, store -> DoubleStream.of(p99(values(reading, store)))));
      }
    }
    all.removeIf(single -> single.values().stream().allMatch(value -> value.isNaN()));
    return all;
  }

  private DoubleStream values(Reading reading, String store) {
    return samples.stream()
        .filter(sample -> sample.reading().equals(reading) && sample.store().equals(store))
        .mapToDouble(Sample::value);
  }

  /** The least value that 99 of 100 do not exceed; not a number if there is none. */
  static double p99(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    return sorted.length == 0 ? Double.NaN : sorted[Math.ceilDiv(99 * sorted.length, 100) - 1];
  }

  private Single single(Reading reading, Function<String, DoubleStream> values) {
    return new Single(
        reading, stores.stream().map(store -> Spread.of(values.apply(store.name()))).toList());
  }

  /** What a reader must know before he believes the figures. */
  List<String> warnings() {
    var all = new ArrayList<String>();
    double others =
        trials.stream()
            .mapToDouble(trial -> trial.measured().othersShare())
            .filter(Double::isFinite)
            .max()
            .orElse(0);
    if (others > 0.1) {
      all.add(
          "The machine was not quiet: other processes took up to %.0f%% of its CPU time."
              .formatted(others * 100));
    }
    if (plan.rounds() < 3) {
      all.add("Fewer than three rounds: treat this run as a smoke test, not as a measurement.");
    }
    all.addAll(setting.notes());
    all.addAll(failures);
    return all;
  }
}
