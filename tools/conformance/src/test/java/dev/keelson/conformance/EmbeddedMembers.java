package dev.keelson.conformance;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Starts Keelson's members in this JVM, on real disks.
 *
 * @param directory for the data of all of them
 * @param certificates by which their clients and peers come, if they do so by TLS
 */
public record EmbeddedMembers(Path directory, Optional<SharedCertificates> certificates)
    implements MemberFactory {
  public EmbeddedMembers(Path directory) {
    this(directory, Optional.empty());
  }

  /** Returns when all members serve. */
  public EmbeddedCluster start(int size, List<String> flags) {
    return start(newDirectory(), size, flags);
  }

  private EmbeddedCluster start(Path data, int size, List<String> flags) {
    var builder = EmbeddedCluster.builder().members(size).onDisk(data);
    certificates.ifPresent(shared -> shared.use(builder, data));
    for (String flag : flags) {
      String[] parts = flag.replaceFirst("^--", "").split("=", 2);
      builder.flag(parts[0], parts[1]);
    }
    return builder.start();
  }

  private Path newDirectory() {
    try {
      return Files.createTempDirectory(directory, "members");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public LiveMember start(List<String> flags) {
    Path data = newDirectory();
    return new OwnMember(data, start(data, 1, flags), certificates);
  }

  private static final class OwnMember implements LiveMember {
    private final Path data;
    private final EmbeddedCluster cluster;
    private final Optional<SharedCertificates> certificates;
    private final List<KeelsonServer> learners = new ArrayList<>();
    private final List<ReservedPort> ports = new ArrayList<>();

    OwnMember(Path data, EmbeddedCluster cluster, Optional<SharedCertificates> certificates) {
      this.data = data;
      this.cluster = cluster;
      this.certificates = certificates;
    }

    @Override
    public String endpoint() {
      return cluster.endpoint(0);
    }

    @Override
    public void restart() {
      cluster.stop(0);
      cluster.restart(0);
      cluster.awaitServing();
    }

    @Override
    public String addLearner() {
      String name = "learner" + learners.size();
      var clients = reserve();
      var peers = reserve();
      var learner =
          new MemberSpec(
              name,
              data.resolve(name),
              clients.number(),
              peers.number(),
              announce(name, url(peers)),
              "etcd-cluster",
              List.of("--initial-cluster-state=existing"));
      List<String> arguments =
          certificates
              .map(shared -> shared.secured(learner.arguments()))
              .orElse(learner.arguments());
      try {
        learners.add(KeelsonServer.start(ServerConfig.of(arguments.toArray(String[]::new))));
      } catch (StartException | ConfigException e) {
        throw new IllegalStateException(e);
      }
      return clients.endpoint();
    }

    private String url(ReservedPort port) {
      return (certificates.isPresent() ? "https://" : "http://") + port.endpoint();
    }

    private ReservedPort reserve() {
      ports.add(ReservedPort.any());
      return ports.getLast();
    }

    /** Adds it to the cluster and returns all members, as a flag names them. */
    private String announce(String name, String peerUrl) {
      var request = MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(true);
      try (Store store = connect()) {
        return store.cluster().memberAdd(request.build()).getMembersList().stream()
            .map(member -> nameOf(member, name) + "=" + member.getPeerURLs(0))
            .collect(Collectors.joining(","));
      }
    }

    private Store connect() {
      return Store.connect(endpoint(), certificates.map(SharedCertificates::root));
    }

    /** A member that was not started has no name yet. */
    private static String nameOf(Member member, String added) {
      return member.getName().isEmpty() ? added : member.getName();
    }

    @Override
    public void close() {
      learners.forEach(KeelsonServer::close);
      cluster.close();
      ports.forEach(ReservedPort::close);
      try {
        new PosixDisk().deleteTree(data);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
