package dev.keelson.server;

import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.config.ServerCommand;
import dev.keelson.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The command line of {@code etcd} for a member on two free ports. */
public final class EtcdFlags implements AutoCloseable {
  private final ReservedPort clients = ReservedPort.any();
  private final ReservedPort peers = ReservedPort.any();

  public int clientPort() {
    return clients.number();
  }

  public String clientUrl() {
    return clients.url();
  }

  public String peerUrl() {
    return peers.url();
  }

  /** The flags; those in {@code more} override the others. */
  public List<String> of(String name, Path dataDir, String... more) {
    var flags =
        new ArrayList<>(
            List.of(
                "--name=" + name,
                "--data-dir=" + dataDir,
                "--listen-client-urls=" + clientUrl(),
                "--advertise-client-urls=" + clientUrl(),
                "--listen-peer-urls=" + peerUrl(),
                "--initial-advertise-peer-urls=" + peerUrl()));
    flags.addAll(List.of(more));
    return flags;
  }

  /** Starts a member in this JVM. */
  public KeelsonServer start(String name, Path dataDir, String... more) throws StartException {
    return KeelsonServer.start(config(of(name, dataDir, more)));
  }

  public static ServerConfig config(List<String> flags) {
    var command = ServerCommand.readAsEtcd(flags, Map.of(), ServerCommand.disk());
    if (command instanceof ServerCommand.Run run) {
      return run.config();
    }
    throw new AssertionError(flags + ": " + command);
  }

  @Override
  public void close() {
    clients.close();
    peers.close();
  }
}
