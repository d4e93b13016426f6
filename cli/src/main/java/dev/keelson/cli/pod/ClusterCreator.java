package dev.keelson.cli.pod;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.socket.SocketTransport;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.StartException;
import dev.keelson.server.backup.BackupPlaces;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a cluster on pod 0, empty or from a backup. The root user and the other members are added
 * on loopback, so that no client reaches the cluster before authentication is enabled. A failure
 * leaves the pod's earlier data unchanged.
 *
 * @param command runs a client command and returns its exit code
 */
record ClusterCreator(
    PodFlags flags, PodVolume volume, PodSettings settings, ToIntFunction<List<String>> command) {
  private static final Logger log = LoggerFactory.getLogger(ClusterCreator.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  void run() throws IOException {
    int generation = settings.generation();
    if (hasBackups(generation)) {
      throw new IOException(
          ("no pod has current data, but %s holds backups. To restore them, set restore.generation"
                  + " above %d. To start without them, change backup.location")
              .formatted(flags.backupLocation(generation).orElseThrow(), generation));
    }
    volume.disk().deleteTree(volume.staging());
    if (generation > 0) {
      restore();
    }
    try {
      prepare();
    } catch (ConfigException | StartException | KeelsonException e) {
      throw new IOException(
          "failed to prepare the new cluster: %s. If a restored backup has authentication enabled,"
                  .formatted(e.getMessage())
              + " auth.rbac must provide the root password of that backup",
          e);
    }
    volume.commitStaging();
    log.info("created the cluster generation={}", generation);
  }

  /** Fails if the location cannot be listed, because it may hold backups. */
  private boolean hasBackups(int generation) throws IOException {
    var backup = flags.config(generation).resources().backup();
    if (backup.isEmpty()) {
      return false;
    }
    try (var place = BackupPlaces.open(backup.get().location(), volume.disk())) {
      return BackupPlaces.hasBackups(place);
    }
  }

  private String source() throws IOException {
    if (!settings.source().isEmpty()) {
      return settings.source();
    }
    for (int earlier = settings.generation() - 1; earlier >= 0; earlier--) {
      if (hasBackups(earlier)) {
        return flags.backupLocation(earlier).orElseThrow();
      }
    }
    throw new IOException("backup.location holds no backups to restore. Set restore.from");
  }

  private void restore() throws IOException {
    String source = source();
    log.info("restoring from {}", source);
    var words = new ArrayList<>(List.of("snapshot", "restore"));
    words.addAll(settings.restoreFlags());
    words.addAll(identity());
    words.addAll(List.of("--", source));
    if (command.applyAsInt(words) != 0) {
      throw new IOException(
          "failed to restore from " + source + ". Correct the restore values, or roll back");
    }
  }

  private List<String> identity() {
    String peerUrl = flags.pods().peerUrl(0);
    return List.of(
        "--name=" + flags.name(),
        "--data-dir=" + volume.staging(),
        "--initial-advertise-peer-urls=" + peerUrl,
        "--initial-cluster=" + flags.name() + "=" + peerUrl,
        "--initial-cluster-token=" + Pods.token(settings.generation()));
  }

  private void prepare() throws IOException, ConfigException, StartException {
    var own = flags.config(settings.generation());
    boolean peerTls = flags.pods().peerUrl(0).startsWith("https:");
    var args = new ArrayList<>(identity());
    String endpoint;
    try (var clientPort = freePort();
        var peerPort = freePort()) {
      endpoint = "127.0.0.1:" + clientPort.getLocalPort();
      args.add(
          "--listen-peer-urls=%s://127.0.0.1:%d"
              .formatted(peerTls ? "https" : "http", peerPort.getLocalPort()));
    }
    args.add("--listen-client-urls=http://" + endpoint);
    args.add("--advertise-client-urls=" + own.listeners().advertiseClientUrls().getFirst());
    args.add("--peer-auto-tls=" + peerTls);
    args.add("--max-learners=" + Pods.MAX_PODS);
    args.add("--bcrypt-cost=" + own.auth().bcryptCost());
    var password = ClusterAdmin.rootPassword();
    var builder =
        KeelsonClient.builder()
            .endpoints(List.of(endpoint))
            .callTimeout(TIMEOUT)
            .transport(() -> new SocketTransport(TIMEOUT));
    password.ifPresent(text -> builder.credentials(ClusterAdmin.ROOT, text));
    try (var _ = KeelsonServer.start(ServerConfig.of(args.toArray(String[]::new)));
        var client = builder.build()) {
      var admin = new ClusterAdmin(client, flags.pods(), log::info);
      admin.addMissing(settings.replicas());
      password.ifPresent(admin::enableAuth);
    }
  }

  private static ServerSocket freePort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
  }
}
