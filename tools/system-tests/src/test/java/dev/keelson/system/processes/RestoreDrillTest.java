package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Changes;
import dev.keelson.client.CompactedException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.WatchListener;
import dev.keelson.client.WatchSpec;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator does after the loss of all members, by the commands of the guide. */
@Tag("full")
@Tag("safety")
class RestoreDrillTest {
  @Test
  @Tag("case-233")
  void allIsLostAndClientsAndWatchersGoOnFromOneFile() {
    Assumptions.assumeFalse(Programs.isEtcd(), "the commands are ours");
    Clusters.with(
        3,
        cluster -> {
          Queue<Long> seen = new ConcurrentLinkedQueue<>();
          try (var client = KeelsonClient.connect(cluster.endpoints().toArray(String[]::new))) {
            long first = client.kv().put("k", "1");
            var watch = WatchSpec.of(KeyRange.all()).fromRevision(first);
            var failed = new CompletableFuture<RuntimeException>();
            var listener =
                new WatchListener() {
                  @Override
                  public void changed(Changes changes) {
                    seen.add(changes.revision());
                  }

                  @Override
                  public void failed(RuntimeException failure) {
                    failed.complete(failure);
                  }
                };
            var _ = client.watches().listen(watch, listener);
            long last = client.kv().put("k", "2");
            await().atMost(Clusters.PATIENCE).until(() -> seen.contains(last));
            Path backup = cluster.scratch().resolve("backup.db");
            run(cluster, "save", backup, "--endpoints=" + cluster.member(0).endpoint());

            cluster.members().forEach(MemberProcess::signalKill);
            cluster.members().forEach(MemberProcess::kill);
            cluster.members().forEach(member -> delete(member.spec().dataDir()));
            for (MemberProcess member : cluster.members()) {
              run(cluster, "restore", backup, flagsOf(member.spec()));
            }
            cluster.startAll();

            assertThat(client.kv().get("k").orElseThrow().text()).isEqualTo("2");
            assertThat(client.kv().put("k", "3")).isEqualTo(last + 1);
            // The timeline has changed, and the client cannot know that the backup is complete.
            await().atMost(Clusters.PATIENCE).until(failed::isDone);
            assertThat(failed.join()).isInstanceOf(CompactedException.class);
            var _ = client.watches().listen(watch.fromRevision(last + 1), listener);
            await()
                .atMost(Clusters.PATIENCE)
                .untilAsserted(() -> assertThat(seen).containsExactly(first, last, last + 1));
          }
          StoreCheck.hashesAgree(cluster);
        });
  }

  private static String[] flagsOf(MemberSpec spec) {
    return new String[] {
      "--name=" + spec.name(),
      "--data-dir=" + spec.dataDir(),
      "--initial-cluster=" + spec.initialCluster(),
      "--initial-cluster-token=" + spec.token(),
      "--initial-advertise-peer-urls=" + spec.peerUrl()
    };
  }

  private static void run(ProcessCluster cluster, String verb, Path backup, String... flags) {
    var command = new ArrayList<>(((Program.Keelson) Programs.underTest()).java());
    command.addAll(List.of("snapshot", verb, backup.toString()));
    command.addAll(List.of(flags));
    try (var process =
        new TestProcess(command, Map.of(), cluster.scratch().resolve("commands.log"))) {
      process.start();
      assertThat(process.awaitExit()).as(process.logTail()).isZero();
    }
  }

  private static void delete(Path directory) {
    try (var paths = Files.walk(directory)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
