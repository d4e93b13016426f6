package dev.keelson.cli.ctl;

import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.model.ModelClient;
import dev.keelson.server.model.StoreImage;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A cluster of one member in this JVM, whose content can be compared with a model. */
public final class ModelMember implements AutoCloseable {
  private final ReservedPort clientPort = ReservedPort.any();
  private final ReservedPort peerPort = ReservedPort.any();
  private final Path dataDir;
  private final ManagedChannel channel;
  private Optional<KeelsonServer> server = Optional.empty();

  public ModelMember(Path dataDir) {
    this.dataDir = dataDir;
    this.channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", clientPort.number(), InsecureChannelCredentials.create())
            .build();
  }

  private List<String> identity() {
    return List.of(
        "--data-dir=" + dataDir,
        "--initial-cluster=default=" + peerPort.url(),
        "--initial-advertise-peer-urls=" + peerPort.url());
  }

  /** Runs {@code snapshot restore} for this member. */
  public Run restore(Path source, String... flags) {
    var words = new ArrayList<>(List.of("snapshot", "restore", source.toString()));
    words.addAll(identity());
    words.addAll(List.of(flags));
    return Run.of(words, "", Map.of());
  }

  public ModelMember start(String... more) throws ConfigException, StartException {
    var flags = new ArrayList<>(identity());
    flags.add("--listen-client-urls=" + endpoint());
    flags.add("--advertise-client-urls=" + endpoint());
    flags.add("--listen-peer-urls=" + peerPort.url());
    flags.addAll(List.of("--bcrypt-cost=4", "--election-timeout=20000"));
    flags.addAll(List.of(more));
    server = Optional.of(KeelsonServer.start(ServerConfig.of(flags.toArray(String[]::new))));
    return this;
  }

  /** Stops the member, which can start again on the same ports. */
  public void stop() {
    server.ifPresent(KeelsonServer::close);
    server = Optional.empty();
  }

  public String endpoint() {
    return clientPort.url();
  }

  public ModelClient client() {
    return new ModelClient(channel);
  }

  public StoreImage image() throws IOException {
    return client().snapshot(Path.of(dataDir + ".db"));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.ifPresent(KeelsonServer::close);
    clientPort.close();
    peerPort.close();
  }
}
