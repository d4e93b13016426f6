package dev.keelson.client.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.Etcdctl;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** {@link FaultMatrix} on etcd. A restore uses a new cluster token, as etcd's manual advises. */
@Tag("full")
@Tag("safety")
class EtcdMatrixTest extends FaultMatrix {
  /** These members cannot be partitioned, and etcd 3.4 cannot bump a revision. */
  @Override
  Set<Fault> unsupported() {
    return Set.of(Fault.ISOLATED_MEMBER, Fault.RESTORE_WITH_BUMP);
  }

  @Override
  Store open(int members, Path directory) {
    External.needsEtcd();
    return new Members(ProcessCluster.start(Program.Etcd.debian(), members, List.of()), directory);
  }

  private record Members(ProcessCluster cluster, Path directory) implements Store {
    @Override
    public List<String> endpoints() {
      return cluster.endpoints();
    }

    @Override
    public void pause() {
      cluster.member(0).pause();
    }

    @Override
    public void isolate() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void kill() {
      cluster.member(0).kill();
    }

    @Override
    public void start() {
      cluster.startAll();
    }

    @Override
    public void restore(Path snapshot, String peerUrl, long bump) {
      var spec = cluster.member(0).spec().withDataDir(directory.resolve("new")).withToken("new");
      var result =
          new Etcdctl(endpoints())
              .run(
                  "snapshot",
                  "restore",
                  snapshot.toString(),
                  "--name=" + spec.name(),
                  "--data-dir=" + spec.dataDir(),
                  "--initial-cluster=" + spec.initialCluster(),
                  "--initial-cluster-token=" + spec.token(),
                  "--initial-advertise-peer-urls=" + peerUrl);
      assertThat(result.exitCode()).as(result.err()).isZero();
      cluster.member(0).respecify(spec);
    }

    @Override
    public void close() {
      cluster.close();
    }
  }
}
