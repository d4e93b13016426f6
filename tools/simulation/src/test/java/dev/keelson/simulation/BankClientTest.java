package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.Family;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bank's client reports a sum that has changed. */
@Tag("I23")
class BankClientTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  /** All members lose the same account, so that only the sum shows it. */
  @Test
  void anAccountThatNoMemberCanFindIsMissed() {
    var failure =
        Simulation.run(Template.READS_ACROSS_LEADERS.plan(0), new LosesAnAccount()).failure();

    assertThat(failure.map(Simulation.Failure::invariant)).contains("I23");
  }

  private static final class LosesAnAccount implements Planted {
    @Override
    public EngineFactory engines(SimulatedMember by, EngineFactory sound) {
      return new AlteredEngines(
          new AlteredEngines(sound, Family.LATEST, LosesAnAccount::isLost),
          Family.HISTORY,
          LosesAnAccount::isLost);
    }

    private static boolean isLost(byte[] key) {
      return new String(key, StandardCharsets.ISO_8859_1).contains("bank-01");
    }
  }
}
