package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.Recorded;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupCase.Flags;
import dev.keelson.server.bootstrap.StartupCase.Peers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a member on every directory state, with every set of flags and every peer response. */
@Tag("safety")
@Tag("full")
class StartupTableTest {
  @TempDir private Path temporary;

  @Test
  void outcomesAreAsRecordedAndRefusalsChangeNothing() throws IOException, StartException {
    var table = new StringBuilder();
    for (String directory : DirectoryFixture.states().keySet()) {
      Path root = Files.createTempDirectory(temporary, "case");
      var outcomes = new LinkedHashMap<String, Map<Flags, List<Peers>>>();
      for (var flags : Flags.recorded()) {
        var usesPeers = new AtomicBoolean(true);
        String outcome = "";
        for (var peers : Peers.recorded()) {
          // A start that asks no peer has the same outcome for all of them.
          if (usesPeers.getAndSet(false)) {
            outcome = start(new StartupCase(directory, flags, peers), root, usesPeers);
          }
          outcomes
              .computeIfAbsent(outcome, _ -> new LinkedHashMap<>())
              .computeIfAbsent(flags, _ -> new ArrayList<>())
              .add(peers);
        }
      }
      table.append(directory).append('\n');
      outcomes.forEach((outcome, cases) -> table.append("  " + outcome + "\n" + describe(cases)));
    }

    Recorded.assertMatches("server/src/test/resources/startup-outcomes.txt", table.toString());
  }

  private static String start(StartupCase start, Path root, AtomicBoolean usesPeers)
      throws IOException, StartException {
    var disk = start.createDisk(root, 1);
    var before = StartupCase.files(disk, root);
    String outcome = start.outcome(disk, root, () -> usesPeers.set(true));
    if (outcome.startsWith("exits") && !completesDataFirst(start, root)) {
      assertThat(StartupCase.files(disk, root))
          .as("files after %s %s", start, outcome)
          .isEqualTo(before);
    }
    return outcome;
  }

  /** These steps finish the data, which may then be refused like any other. */
  private static boolean completesDataFirst(StartupCase start, Path root)
      throws IOException, StartException {
    if (!start.directory().matches("etcd|interrupted import|interrupted after MEMBER|store lost")) {
      return false;
    }
    return !(start.decide(start.createDisk(root, 1), root) instanceof StartupPlan.Refuse);
  }

  private static String describe(Map<Flags, List<Peers>> cases) {
    var flagsByPeers = new LinkedHashMap<List<Peers>, List<Flags>>();
    cases.forEach(
        (flags, peers) -> flagsByPeers.computeIfAbsent(peers, _ -> new ArrayList<>()).add(flags));
    return flagsByPeers.entrySet().stream()
        .map(
            group ->
                "    flags %s, peers %s\n"
                    .formatted(
                        list(group.getValue(), Flags.recorded().toArray()),
                        list(group.getKey(), Peers.recorded())))
        .collect(Collectors.joining());
  }

  private static String list(List<?> some, Object[] all) {
    return some.size() == all.length ? "any" : some.toString();
  }
}
