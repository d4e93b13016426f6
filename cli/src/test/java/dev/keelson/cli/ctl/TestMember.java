package dev.keelson.cli.ctl;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Tls;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.embedded.EmbeddedClusterBuilder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A member in this JVM, for tests of commands.
 *
 * @param peer its peer address, {@code host:port}
 */
public record TestMember(EmbeddedCluster cluster, String peer) implements AutoCloseable {
  public static TestMember start(Path directory) {
    return of(EmbeddedCluster.builder().onDisk(directory));
  }

  /** Has TLS, and demands certificates that name no user. */
  public static TestMember startSecured(Path directory) {
    return of(EmbeddedCluster.builder().onDisk(directory).tls().flag("client-cert-auth", "false"));
  }

  private static TestMember of(EmbeddedClusterBuilder builder) {
    EmbeddedCluster cluster = builder.flag("election-timeout", "5000").start();
    try (var client = connect(cluster)) {
      String peer = client.cluster().members().getFirst().peerUrls().getFirst();
      return new TestMember(cluster, withoutScheme(peer));
    }
  }

  private static String withoutScheme(String url) {
    return url.replaceFirst("^https?://", "");
  }

  /** As {@code host:port}. */
  public String endpoint() {
    return withoutScheme(cluster.endpoint(0));
  }

  KeelsonClient connect() {
    return connect(cluster);
  }

  private static KeelsonClient connect(EmbeddedCluster cluster) {
    var builder = KeelsonClient.builder().endpoints(cluster.endpoints());
    cluster
        .clientCertificate()
        .ifPresent(
            own ->
                builder.tls(Tls.trusting(own.authority()).showing(own.certificate(), own.key())));
    return builder.build();
  }

  /** With long timeouts, so that a busy machine changes no answer. */
  public Map<String, String> environment() {
    var environment = new HashMap<String, String>();
    environment.put("ETCDCTL_ENDPOINTS", endpoint());
    environment.put("ETCDCTL_COMMAND_TIMEOUT", "120s");
    environment.put("ETCDCTL_DIAL_TIMEOUT", "120s");
    cluster
        .clientCertificate()
        .ifPresent(
            own -> {
              environment.put("ETCDCTL_CACERT", own.authority().toString());
              environment.put("ETCDCTL_CERT", own.certificate().toString());
              environment.put("ETCDCTL_KEY", own.key().toString());
            });
    return environment;
  }

  @Override
  public void close() {
    cluster.close();
  }
}
