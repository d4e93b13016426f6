package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.server.StartException;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.bootstrap.StartupPlan.Bootstrap;
import dev.keelson.server.bootstrap.discovery.NameServer;
import dev.keelson.server.bootstrap.discovery.NameServer.Target;
import dev.keelson.server.bootstrap.discovery.SrvRecords;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ServerConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members without data whose flags do not name the others of their cluster. */
@Timeout(120)
class ClusterDiscoveryTest {
  private static final List<Target> THREE =
      List.of(
          new Target("db-0.example", 2380),
          new Target("db-1.example", 2380),
          new Target("db-2.example", 2380));

  /** Finds members with these records; hosts have an address each. */
  private record Lookup(SrvRecords records) implements MemberLookup {
    @Override
    public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
      return Optional.empty();
    }

    @Override
    public Set<String> addresses(String host) {
      return Set.of(host.replace(".example", "").replace("db-", "10.0.0."));
    }

    @Override
    public ServerConfig.InitialCluster discover(ServerConfig config) throws StartException {
      return new ClusterDiscovery(config, this, records).find();
    }
  }

  private static ServerConfig member(String advertised, String... more) throws Exception {
    var flags = new ArrayList<>(List.of(more));
    flags.add("--name=own");
    flags.add("--initial-advertise-peer-urls=" + advertised);
    return ServerConfig.of(flags.toArray(String[]::new));
  }

  private static Bootstrap enter(ServerConfig config, SrvRecords records) throws StartException {
    return (Bootstrap) NewMemberPlannerTest.plan(config, new Lookup(records));
  }

  @Test
  void membersFindEachOtherBySrvRecords() throws Exception {
    try (var names = new NameServer(Map.of("_etcd-server._tcp.example", THREE))) {
      var byName =
          enter(member("http://db-1.example:2380", "--discovery-srv=example"), names.client());
      var byAddress =
          enter(member("http://10.0.0.2:2380", "--discovery-srv=example"), names.client());

      assertThat(byName.cluster()).isEqualTo(byAddress.cluster());
      assertThat(byName.cluster().members())
          .flatExtracting(Member::peerUrls)
          .containsExactlyInAnyOrder(
              "http://db-0.example:2380", "http://db-1.example:2380", "http://db-2.example:2380");
      assertThat(ownUrls(byName)).containsExactly("http://db-1.example:2380");
      assertThat(ownUrls(byAddress)).containsExactly("http://db-2.example:2380");
    }
  }

  private static List<String> ownUrls(Bootstrap entry) {
    return entry.cluster().find(entry.id()).orElseThrow().peerUrls();
  }

  /** Kubernetes has records of both services for one port. */
  @Test
  void aRecordWithTlsGoesBeforeOneWithout() throws Exception {
    var records =
        Map.of("_etcd-server-ssl-a._tcp.example", THREE, "_etcd-server-a._tcp.example", THREE);
    try (var names = new NameServer(records)) {
      var config =
          member(
              "https://db-0.example:2380",
              "--discovery-srv=example",
              "--discovery-srv-name=a",
              "--listen-peer-urls=https://127.0.0.1:2380",
              "--peer-auto-tls");

      assertThat(enter(config, names.client()).cluster().members())
          .flatExtracting(Member::peerUrls)
          .hasSize(3)
          .allMatch(url -> url.startsWith("https://"));
    }
  }

  @Test
  void aMemberThatNoRecordLeadsToSaysSo() throws Exception {
    try (var names = new NameServer(Map.of("_etcd-server._tcp.example", THREE))) {
      var config = member("http://db-9.example:2380", "--discovery-srv=example");

      assertThatThrownBy(() -> enter(config, names.client()))
          .isInstanceOf(StartException.class)
          .hasMessageStartingWith("--discovery-srv=example: no SRV record matches")
          .hasMessageContaining("db-9.example:2380; found http://db-0.example:2380,");
    }
  }

  private static void announce(TestPort registry, String size) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/_etcd/registry/blue/_config/size"))
            .setValue(ByteString.copyFromUtf8(size));
    KVGrpc.newBlockingStub(registry.channel()).put(put.build());
  }

  private static ServerConfig registering(TestPort registry, int number) throws Exception {
    return ServerConfig.of(
        "--name=m" + number,
        "--initial-advertise-peer-urls=http://db-" + number + ".example:2380",
        "--discovery-endpoints=http://127.0.0.1:" + registry.address().getPort(),
        "--discovery-token=blue");
  }

  @Test
  void membersOfANewClusterFindEachOtherInAnotherOne() throws Exception {
    try (var registry = TestPort.start();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      announce(registry, "3");
      var entries = new ArrayList<CompletableFuture<Bootstrap>>();
      for (int i = 0; i < 3; i++) {
        var config = registering(registry, i);
        entries.add(CompletableFuture.supplyAsync(() -> join(config), threads));
      }

      var births = entries.stream().map(CompletableFuture::join).map(Bootstrap::cluster).toList();

      assertThat(Set.copyOf(births)).hasSize(1);
      assertThat(births.getFirst().members()).hasSize(3);
      var fourth = registering(registry, 4);
      assertThatThrownBy(() -> join(fourth))
          .hasMessageContaining("the cluster is full: 3 other members");
      assertThat(join(registering(registry, 2)).cluster())
          .as("one that died before it had data")
          .isEqualTo(births.getFirst());
    }
  }

  private static Bootstrap join(ServerConfig config) {
    try {
      return enter(config, SrvRecords.OF_MACHINE);
    } catch (StartException e) {
      throw new CompletionException(e);
    }
  }

  @Test
  void aClusterThatIsNotAnnouncedIsNamed() throws Exception {
    try (var registry = TestPort.start()) {
      var config = registering(registry, 0);
      assertThatThrownBy(() -> join(config))
          .hasMessageContaining(
              "put the number of members in the key /_etcd/registry/blue/_config/s");
      announce(registry, "many");
      assertThatThrownBy(() -> join(config))
          .hasMessageContaining("is 'many', which is not a valid cluster size");
    }
  }
}
