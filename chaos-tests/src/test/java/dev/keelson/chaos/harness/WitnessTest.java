package dev.keelson.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.chaos.history.MemoryHistory;
import dev.keelson.chaos.history.Observation.Complaint;
import dev.keelson.chaos.history.Observation.Ended;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.nemesis.Nemesis;
import dev.keelson.chaos.nemesis.Schedule;
import dev.keelson.chaos.workload.Recorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Observations of a member are kept, whatever happens to it next. */
class WitnessTest {
  private static final int A_BUG = 71;
  private static final int KILLED = 137;
  private static final String ERROR = "2026-01-01T00:00:00.000Z ERROR cannot go on\n";

  @TempDir private Path directory;
  private final MemoryHistory seen = new MemoryHistory();
  private FakeCluster cluster;
  private Recorder recorder;
  private Witness witness;

  @BeforeEach
  void look() {
    cluster = new FakeCluster(directory);
    recorder = new Recorder(seen, cluster.time());
    witness = new Witness(cluster, recorder);
  }

  private List<Integer> exitCodes() {
    return seen.history().observations(Ended.class).stream().map(Ended::exitCode).toList();
  }

  private List<String> complaints() {
    return seen.history().observations(Complaint.class).stream().map(Complaint::text).toList();
  }

  private void log(String text) throws IOException {
    Files.writeString(cluster.log(1), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  @Test
  void aCrashIsSeenThoughTheMemberIsKilledAndStartedAgain() {
    var killing =
        new Schedule.Step<>(List.of(FaultKind.KILL_ALL), Duration.ofSeconds(1), Duration.ZERO);
    cluster.end(1, A_BUG);

    new Nemesis(cluster, recorder, witness, 1, Duration.ofSeconds(1), _ -> {})
        .run(new Schedule<>(List.of(killing)));

    assertThat(cluster.isWhole()).isTrue();
    assertThat(exitCodes()).containsExactly(KILLED, A_BUG, KILLED);
  }

  @Test
  void whoIsGoneAtTheEndIsSeen() {
    cluster.end(2, A_BUG);

    witness.close();

    assertThat(exitCodes()).containsExactly(A_BUG);
  }

  @Test
  void aLineOfALogIsSeenOnceAndWhole() throws IOException {
    log("2026-01-01T00:00:00.000Z INFO  elected leader\n" + ERROR.substring(0, 40));
    witness.look();
    assertThat(complaints()).isEmpty();

    log(ERROR.substring(40));
    witness.look();
    witness.look();

    assertThat(complaints()).containsExactly(ERROR.strip());
  }
}
