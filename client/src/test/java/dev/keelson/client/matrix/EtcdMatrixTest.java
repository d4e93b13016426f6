package dev.keelson.client.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.CuttingProxy;
import dev.keelson.client.KeelsonClient;
import dev.keelson.member.testing.Etcdctl;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;

/** {@link FaultMatrix} on etcd. A restore uses a new cluster token, as etcd's manual advises. */
@Tag("full")
@Tag("safety")
public class EtcdMatrixTest extends FaultMatrix {
  /** etcd 3.4 cannot bump a revision, and has no such quotas. */
  @Override
  Set<Fault> unsupported() {
    return Set.of(Fault.RESTORE_WITH_BUMP, Fault.FULL_QUOTA, Fault.CLIENT_BLOCK);
  }

  @Override
  Store open(Fault fault, Path directory) {
    External.needsEtcd();
    var cluster = ProcessCluster.prepare(Program.Etcd.debian(), fault.members(), List.of());
    var links = fault == Fault.ISOLATED_MEMBER ? proxyPeers(cluster) : List.<CuttingProxy>of();
    var members = new Members(cluster, links, directory);
    try {
      members.start();
      return members;
    } catch (RuntimeException e) {
      members.close();
      throw e;
    }
  }

  /** Makes each member advertise a proxy as its peer URL. */
  private static List<CuttingProxy> proxyPeers(ProcessCluster cluster) {
    var links = new ArrayList<CuttingProxy>();
    String initial = cluster.member(0).spec().initialCluster();
    for (var member : cluster.members()) {
      var link = new CuttingProxy(member.spec().peerUrl());
      String url = "http://" + link.endpoint();
      links.add(link);
      initial = initial.replaceFirst(Pattern.quote(member.spec().peerUrl()) + "\\b", url);
      member.respecify(member.spec().withFlags("--initial-advertise-peer-urls=" + url));
    }
    for (var member : cluster.members()) {
      member.respecify(member.spec().withInitialCluster(initial));
    }
    return links;
  }

  private record Members(ProcessCluster cluster, List<CuttingProxy> links, Path directory)
      implements Store {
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
      try (var first = KeelsonClient.connect(endpoints().get(0))) {
        String name = cluster.member(0).spec().name();
        long id =
            first.cluster().members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow()
                .id();
        links.get(0).refuse(true);
        links.forEach(link -> link.refuseRequestsWith("X-Server-From: " + Long.toHexString(id)));
        Scene.eventually(
            () ->
                assertThat(new Etcdctl(endpoints().subList(0, 1)).run("get", "a").exitCode())
                    .isNotZero());
      }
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
      links.forEach(CuttingProxy::close);
    }
  }
}
