package dev.keelson.conformance;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.keelson.testing.Seeds;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Runs cases that mostly wait a few at a time, each on members of its own, while other cases run
 * before them. Each result is awaited when it is the case's turn.
 */
final class SideBySide implements AutoCloseable {
  private static final int AT_A_TIME = 4;

  private final ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME);
  private final Map<String, CompletableFuture<Outcome>> verdicts = new LinkedHashMap<>();

  private SideBySide(List<Case> cases, Function<Case, Outcome> run) {
    for (Case one : cases) {
      if (one.is(Tag.SLOW)) {
        verdicts.put(one.id(), CompletableFuture.supplyAsync(() -> run.apply(one), threads));
      }
    }
  }

  /**
   * A test for each case. The slow ones come last: they run while the others do.
   *
   * @param judge fails if the outcome is not the expected one
   */
  static Stream<DynamicTest> tests(
      Environment environment, String name, List<Case> cases, BiConsumer<Case, Outcome> judge) {
    var slow = new SideBySide(cases, one -> runAlone(environment, name, one));
    var runner = new ConformanceRunner(environment, name);
    return Stream.concat(
            cases.stream().filter(one -> !slow.runs(one)), cases.stream().filter(slow::runs))
        .map(
            one ->
                dynamicTest(
                    one.toString(),
                    () -> judge.accept(one, slow.runs(one) ? slow.verdict(one) : runner.run(one))))
        .onClose(runner::close)
        .onClose(slow::close);
  }

  /**
   * Flags for a long election timeout: a request during an election may be refused, which says
   * nothing about a case.
   */
  static List<String> withASteadyLeader(List<String> flags) {
    return Stream.concat(
            flags.stream(), Stream.of("--heartbeat-interval=500", "--election-timeout=6000"))
        .toList();
  }

  /**
   * All cases in the extended tier. Otherwise the required ones, and a quarter of the others that
   * changes with the commit.
   */
  static Stream<Case> sample(Class<?> test, Predicate<Case> required) {
    List<Case> all = Catalogue.all();
    long[] drawn = Seeds.sample(test, all.size(), 4);
    return IntStream.range(0, all.size())
        .filter(i -> required.test(all.get(i)) || Arrays.binarySearch(drawn, i) >= 0)
        .mapToObj(all::get);
  }

  private static Outcome runAlone(Environment environment, String name, Case one) {
    try (var runner = new ConformanceRunner(environment, name)) {
      return runner.run(one);
    }
  }

  private boolean runs(Case one) {
    return verdicts.containsKey(one.id());
  }

  private Outcome verdict(Case one) {
    CompletableFuture<Outcome> verdict = verdicts.get(one.id());
    if (verdict == null) {
      throw new IllegalArgumentException(one + " runs elsewhere");
    }
    return verdict.join();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
