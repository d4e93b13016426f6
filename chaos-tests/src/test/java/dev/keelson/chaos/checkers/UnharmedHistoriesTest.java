package dev.keelson.chaos.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.chaos.history.History;
import dev.keelson.chaos.history.KeyRange;
import dev.keelson.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No checker reports a violation in the history of a correct cluster. */
@Tag("safety")
class UnharmedHistoriesTest {
  static final List<Checker> ALL =
      List.of(
          new FastChecker(),
          new WatchChecker(),
          new LeaseChecker(),
          new LockChecker(),
          new SetChecker(ModelClients.SETS),
          new AppendChecker(ModelClients.LISTS),
          new BankChecker(ModelClients.ACCOUNTS, ModelClients.BANK_TOTAL),
          new LinearizabilityChecker(KeyRange.all()),
          new StateChecker(HistoryGenerator.MEMBERS),
          new RunChecker(HistoryGenerator.MEMBERS, 1, Map.of()));

  /** Histories in each test, so that the report stays readable. */
  private static final int IN_A_BATCH = 100;

  static LongStream seeds() {
    return Seeds.of(UnharmedHistoriesTest.class, 4, 50);
  }

  @ParameterizedTest(name = "seeds from {0} * 100")
  @MethodSource("seeds")
  void noneIsConvicted(long batch) {
    for (int i = 0; i < IN_A_BATCH; i++) {
      long seed = batch * IN_A_BATCH + i;
      History history = HistoryGenerator.generate(seed, 150);
      Verdict verdict = Judge.judge(history, ALL);
      assertThat(verdict.passed()).as("seed %d: %s", seed, verdict).isTrue();
    }
  }
}
