package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs whole clusters through faults and their recovery. */
@Tag("I10")
@Tag("I15")
@Tag("I16")
@Tag("I18")
@Tag("I19")
@Tag("I20")
@Tag("I22")
@Tag("I24")
@Tag("I25")
@Tag("I26")
@Tag("WA-fresh")
@Tag("WA-start")
@Tag("full")
@Tag("safety")
class SimulationTest {
  private static final long MANY_SEEDS = 60;

  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  static LongStream seeds() {
    return Seeds.of(SimulationTest.class, 15, 150);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyInvariantHoldsAndAMajorityRecovers(long seed) {
    assertThat(Simulation.run(seed).failure().map(Simulation.Failure::report))
        .as("./dev simulate --seed %d --seeds 1 reduces the faults and prints the plan", seed)
        .isEmpty();
  }

  /** Runs seeds until every kind of change that an operator makes has occurred. */
  @Test
  @Tag("I11")
  @Tag("I12")
  @Tag("MB3")
  void membersReallyChange() {
    var unseen =
        new TreeSet<>(
            List.of(
                "voters added",
                "learners added",
                "learners promoted",
                "members removed",
                "members that stopped since they were removed",
                "starts of added members"));
    for (long seed = 0; seed < MANY_SEEDS && !unseen.isEmpty(); seed++) {
      unseen.removeAll(Simulation.run(seed).counts().keySet());
    }

    assertThat(unseen).isEmpty();
  }

  /** The last of these seeds has an operator that changes the members. */
  static LongStream replayed() {
    return LongStream.range(1, 4);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("replayed")
  @Tag("JV-locale")
  void theSameSeedIsTheSameRunToTheLastEventWhateverTheMachineSpeaks(long seed) {
    var first = Simulation.run(seed);
    var second = runInKathmandu(seed);

    assertThat(second.events()).isEqualTo(first.events());
    assertThat(second.hash()).isEqualTo(first.hash());
    assertThat(second.counts()).isEqualTo(first.counts());
  }

  /** With a locale whose digits differ from ASCII, and a time zone at a quarter of an hour. */
  private static Simulation.Result runInKathmandu(long seed) {
    var locale = Locale.getDefault();
    var zone = TimeZone.getDefault();
    Locale.setDefault(Locale.forLanguageTag("ne-NP-u-nu-deva"));
    TimeZone.setDefault(TimeZone.getTimeZone("Asia/Kathmandu"));
    try {
      return Simulation.run(seed);
    } finally {
      Locale.setDefault(locale);
      TimeZone.setDefault(zone);
    }
  }
}
