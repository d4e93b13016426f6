package dev.keelson.chaos.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.chaos.history.History;
import dev.keelson.chaos.history.Item;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The checkers find every kind of planted mistake, in each of many histories. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("safety")
class PlantedFaultsTest {
  private static final int WANTED = Tier.choose(25, 250);

  private static final long FIRST = Seeds.one(PlantedFaultsTest.class);

  /** Limits the search for histories. About 5% of them have a place for the rarest mistake. */
  private static final int MOST_TRIED = 10_000;

  private static final int KEPT = 500;

  private static final int OPERATIONS = 80;

  /** Shared by all kinds of mistakes, since generating histories takes most of the time. */
  private final List<History> histories = new ArrayList<>();

  static Stream<Mutation> mutations() {
    return Stream.of(OperationMutations.all(), WatchMutations.all(), WorkloadMutations.all())
        .flatMap(List::stream);
  }

  @Test
  void thereAreManyKindsOfFaults() {
    var names = new HashSet<>(mutations().map(Mutation::name).toList());
    assertThat(names.size()).isEqualTo((int) mutations().count()).isGreaterThanOrEqualTo(60);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mutations")
  void isConvictedWhereverItIsPlanted(Mutation mutation) {

    int planted = 0;
    var missed = new ArrayList<Long>();
    for (long seed = FIRST; planted < WANTED && seed < FIRST + MOST_TRIED; seed++) {
      History history = history(seed);
      Optional<List<Item>> harmed = mutation.plant().into(history, new Random(seed));
      if (harmed.isPresent()) {
        planted++;
        Verdict verdict = Judge.judge(History.of(harmed.get()), mutation.judges());
        if (!verdict.convicts()) {
          missed.add(seed);
        }
      }
    }
    assertThat(missed).as("%s: seeds not convicted, of %d planted", mutation, planted).isEmpty();
    assertThat(planted).isGreaterThanOrEqualTo(WANTED);
  }

  private History history(long seed) {
    int index = (int) (seed - FIRST);
    if (index >= KEPT) {
      return HistoryGenerator.generate(seed, OPERATIONS);
    }
    while (histories.size() <= index) {
      histories.add(HistoryGenerator.generate(FIRST + histories.size(), OPERATIONS));
    }
    return histories.get(index);
  }
}
