package dev.keelson.client.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.KeelsonProcess;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.member.testing.TestProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** {@link FaultMatrix} on Keelson. A restore keeps the cluster ID. */
@Tag("full")
@Tag("safety")
public class KeelsonMatrixTest extends FaultMatrix {
  @Override
  Set<Fault> unsupported() {
    return Set.of();
  }

  @Override
  Store open(Fault fault, Path directory) {
    var cluster = EmbeddedCluster.builder().members(fault.members()).onDisk(directory).start();
    return new Members(cluster, directory);
  }

  private record Members(EmbeddedCluster cluster, Path directory) implements Store {
    @Override
    public List<String> endpoints() {
      return cluster.endpoints();
    }

    @Override
    public void pause() {
      cluster.pause(0);
    }

    @Override
    public void isolate() {
      cluster.isolate(0);
    }

    @Override
    public void kill() {
      cluster.kill(0);
    }

    @Override
    public void start() {
      cluster.restore();
    }

    @Override
    public void restore(Path snapshot, String peerUrl, long bump) throws Exception {
      Path data = directory.resolve("m0");
      Files.move(data, directory.resolve("lost"));
      String[] arguments = {snapshot.toString(), data.toString(), peerUrl, Long.toString(bump)};
      if (Runtime.version().feature() >= 25) {
        SnapshotRestorer.main(arguments);
        return;
      }
      var command = new ArrayList<>(List.of(KeelsonProcess.java().resolve("bin/java").toString()));
      command.addAll(List.of("-cp", System.getProperty("java.class.path")));
      command.add(KeelsonMatrixTest.class.getPackageName() + ".SnapshotRestorer");
      command.addAll(List.of(arguments));
      try (var process = new TestProcess(command, Map.of(), directory.resolve("restore.log"))) {
        process.start();
        assertThat(process.awaitExit()).as(process.logTail()).isZero();
      }
    }

    @Override
    public void close() {
      cluster.close();
    }
  }
}
