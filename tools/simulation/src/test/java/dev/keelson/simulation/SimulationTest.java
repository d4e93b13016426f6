package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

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
@Tag("seeded")
class SimulationTest {
  private static final long MANY_SEEDS = 60;

  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  /**
   * Runs 200 seeds. With {@code -Dkeelson.long=true} it continues for up to a minute, 1,000 seeds
   * or 20 million events. The test's output lists what was run.
   */
  @Test
  void everyInvariantHoldsAndAMajorityRecovers() {
    Long pinned = Long.getLong("keelson.seed");
    var which =
        pinned != null
            ? List.of("--seed", pinned.toString(), "--seeds", "1")
            : List.of(
                "--seeds",
                Long.getLong("keelson.seeds", Boolean.getBoolean("keelson.long") ? 1_000 : 200)
                    .toString());
    var volume = List.of("--events", "20000000", "--minutes", "1", "--at-least", "200");
    var told = new StringWriter();

    int status =
        new CommandLine(new SimulateCommand())
            .setOut(new PrintWriter(told, true))
            .execute(
                Stream.of(which, volume, List.of("--threads", "2"))
                    .flatMap(List::stream)
                    .toArray(String[]::new));

    System.out.println(told);
    assertThat(status).as(told.toString()).isZero();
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
