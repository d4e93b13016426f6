package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.ModelMember;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.model.RandomHistory;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A cluster migrates during a random history, and the new cluster must equal the model. */
@Tag("full")
@Timeout(600)
@Tag("safety")
class MigrateModelTest {
  private static final int COMMANDS = 60;

  @TempDir private Path folder;

  static LongStream seeds() {
    return Seeds.of(MigrateModelTest.class, 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void theNewClusterEqualsTheModel(long seed)
      throws ConfigException, StartException, IOException, InterruptedException {
    var history = new RandomHistory(seed);
    var model = history.model();
    try (var source = new ModelMember(folder.resolve("old")).start();
        var target = new ModelMember(folder.resolve("new"))) {
      // It ends with a change of users or roles, which does not advance the revision.
      long authRevision = Long.MAX_VALUE;
      for (int i = 0;
          i < COMMANDS || model.last().settings().auth().revision() <= authRevision;
          i++) {
        authRevision = model.last().settings().auth().revision();
        source.client().send(history.next());
      }
      if (!model.last().settings().alarms().isEmpty()) {
        source.client().send(history.toggleAlarm());
      }
      var environment = new HashMap<String, String>();
      environment.put("KEELSON_ENDPOINTS", source.endpoint());
      environment.put("ETCDCTL_DIAL_TIMEOUT", "60s");
      if (model.last().settings().auth().enabled()) {
        environment.put("ETCDCTL_USER", RandomHistory.ROOT + ":" + RandomHistory.ROOT);
      }
      Path file = folder.resolve("migrate.db");

      var follow =
          RunningCommand.start(environment, "migrate", target.endpoint(), "--snapshot=" + file);
      try {
        follow.awaitText("restore the new members");
        write(source, history);
        assertThat(target.restore(file).exitCode()).isZero();
        var _ = target.start();
        follow.awaitText("behind");
        write(source, history);
      } finally {
        var _ = follow.stop();
      }
      write(source, history);
      var running =
          RunningCommand.start(
              environment, "migrate", target.endpoint(), "--snapshot=" + file, "--cut-over");
      running.awaitText("waiting until the old cluster is stopped");
      source.stop();
      var cutOver = running.awaitEnd();

      assertThat(cutOver.exitCode()).as(follow.said() + cutOver.said()).isZero();
      model.assertIsNewest(target.image());
    }
  }

  /** A migration follows keys and leases, and refuses to cut over after other changes. */
  private static void write(ModelMember source, RandomHistory history) {
    for (int i = 0; i < COMMANDS; i++) {
      source.client().send(history.nextOfKeysAndLeases());
    }
  }
}
