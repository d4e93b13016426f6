package dev.keelson.raft.tla;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Consensus;
import dev.keelson.raft.RaftNode;
import dev.keelson.raft.simulation.RaftMutant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Checks that the traces are useful, and writes them to a folder on request. */
class TraceTest {
  private static final int LINES = 400;

  @Test
  void tracesTellOfElectionsCommitsRefusalsAndRestarts() {
    var text = new StringBuilder();
    for (long seed = 0; seed < 20; seed++) {
      var lines = new TracedGroup(seed, RaftNode::restore).run(LINES);
      assertThat(lines).as("seed %d", seed).hasSizeGreaterThanOrEqualTo(LINES);
      lines.forEach(text::append);
    }

    assertThat(text)
        .contains("\"name\":\"BecomeLeader\"")
        .contains("\"name\":\"Commit\"")
        .contains("\"name\":\"BecomeFollower\"")
        .contains("\"reject\":true")
        // Not the first start, which is in the first term.
        .containsPattern("\"InitState\",\"nid\":\"\\d\",\"state\":\\{\"term\":[2-9]");
  }

  @Test
  void sameSeedTellsTheSame() {
    assertThat(new TracedGroup(7, RaftNode::restore).run(LINES))
        .isEqualTo(new TracedGroup(7, RaftNode::restore).run(LINES));
  }

  /** {@code -Dkeelson.traces=FOLDER}, and {@code -Dkeelson.mutant=NAME} for a core with a bug. */
  @Test
  @EnabledIfSystemProperty(named = "keelson.traces", matches = ".+")
  void writesTracesForTheModel() throws IOException {
    var folder = Files.createDirectories(Path.of(System.getProperty("keelson.traces")));
    var mutant = System.getProperty("keelson.mutant");
    Consensus.Factory cores = mutant == null ? RaftNode::restore : RaftMutant.valueOf(mutant);
    for (long seed = 0; seed < 100; seed++) {
      Files.write(folder.resolve(seed + ".ndjson"), new TracedGroup(seed, cores).run(LINES));
    }
  }
}
