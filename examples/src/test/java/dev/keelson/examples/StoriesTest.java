package dev.keelson.examples;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.testkit.KeelsonCluster;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs every example on three members, whose leader is killed. */
@KeelsonCluster(members = 3)
@Timeout(600)
@Tag("extended")
class StoriesTest {
  @Test
  void servicesFindEachOtherAndFailOver(EmbeddedCluster cluster) throws Exception {
    assertThat(told("registry", cluster)).contains("billing requests now go only to instance 1");
  }

  @Test
  void workIsDoneOnceWhoeverDies(EmbeddedCluster cluster) throws Exception {
    assertThat(told("worker", cluster))
        .contains(
            "a standby worker took over", "every job was completed exactly once and in order");
  }

  @Test
  void settingsChangeAsOne(EmbeddedCluster cluster) throws Exception {
    assertThat(told("settings", cluster))
        .contains("the subscriber received all 150 settings of version 5");
  }

  @Test
  void whatIsWantedRunsWhoeverDies(EmbeddedCluster cluster) throws Exception {
    assertThat(told("orchestrator", cluster))
        .contains(
            "the tasks of agent-2 moved to the other two agents",
            "web was scaled down to 1 task and batch was deleted");
  }

  private static List<String> told(String name, EmbeddedCluster cluster) throws Exception {
    var said = new CopyOnWriteArrayList<String>();
    requireNonNull(Main.stories().get(name)).play(new Stage(cluster, said::add));
    return said;
  }
}
