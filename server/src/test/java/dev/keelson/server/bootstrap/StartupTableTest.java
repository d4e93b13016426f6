package dev.keelson.server.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.server.Recorded;
import dev.keelson.server.RemovedException;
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
import java.util.TreeSet;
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
  void outcomesAreAsRecorded() throws IOException {
    var table = new StringBuilder();
    for (String directory : DirectoryFixture.states().keySet()) {
      Path root = Files.createTempDirectory(temporary, "case");
      var outcomes = new LinkedHashMap<String, Map<Flags, List<Peers>>>();
      for (var flags : Flags.values()) {
        for (var peers : Peers.values()) {
          String outcome = outcome(new StartupCase(directory, flags, peers), root);
          outcomes
              .computeIfAbsent(outcome.replace(root + "/", ""), _ -> new LinkedHashMap<>())
              .computeIfAbsent(flags, _ -> new ArrayList<>())
              .add(peers);
        }
      }
      table.append(directory).append('\n');
      outcomes.forEach((outcome, cases) -> table.append("  " + outcome + "\n" + describe(cases)));
    }

    Recorded.assertMatches("server/src/test/resources/startup-outcomes.txt", table.toString());
  }

  private static String outcome(StartupCase start, Path root) throws IOException {
    var disk = start.createDisk(root, 1);
    try (var storage = start.start(disk, root)) {
      Path home = storage.files().home();
      var files = new TreeSet<>(disk.list(root.resolve("data")));
      files.addAll(disk.list(home));
      files.removeAll(List.of("LOCK", "MEMBER", "MEMBER.wal-created", "member", "state", "wal"));
      return "starts as %s named %s: revision %d, WAL up to %d, %d members, files %s"
          .formatted(
              StartupCase.nameOf(storage.identity().memberId()),
              new String(disk.contents(home.resolve("MEMBER")), UTF_8).lines().toList().get(3),
              storage.store().current().revision(),
              storage.wal().lastIndex(),
              storage.store().members().table().members().size(),
              files);
    } catch (StartException e) {
      return "exits with %d: %s"
          .formatted(e instanceof RemovedException ? 0 : e.exitCode(), e.getMessage());
    }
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
                        list(group.getValue(), Flags.values()),
                        list(group.getKey(), Peers.values())))
        .collect(Collectors.joining());
  }

  private static String list(List<?> some, Object[] all) {
    return some.size() == all.length ? "any" : some.toString();
  }
}
