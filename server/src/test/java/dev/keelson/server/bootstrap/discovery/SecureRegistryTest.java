package dev.keelson.server.bootstrap.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.EtcdFlags;
import dev.keelson.server.config.Discovery;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Discovery in a cluster with a self-signed certificate. */
@Tag("full")
@Timeout(300)
class SecureRegistryTest {
  @TempDir private Path directory;

  @Test
  void anUntrustedCertificateIsNamedUnlessVerificationIsSkipped() throws Exception {
    try (var flags = new EtcdFlags()) {
      String url = flags.clientUrl().replace("http:", "https:");
      try (var registry =
          flags.start("registry", directory, "--auto-tls", "--listen-client-urls=" + url)) {
        assertThat(registry.awaitPublished()).isTrue();

        assertThatThrownBy(() -> join(url, true)).hasMessageContaining("cluster size is not set");
        assertThatThrownBy(() -> join(url, false))
            .hasMessageContainingAll("certificate is not trusted", "--discovery-cacert");
      }
    }
  }

  /** Gives up after the first failure. */
  private static void join(String url, boolean skip) throws DiscoveryException {
    var flags =
        List.of(
            "--discovery-token=t",
            "--discovery-endpoints=" + url,
            "--discovery-insecure-skip-tls-verify=" + skip);
    var setting = (Discovery.Registry) EtcdFlags.config(flags).initialCluster().discovery();
    try (var registry = new ClusterRegistry(setting, _ -> Thread.currentThread().interrupt())) {
      var _ = registry.join(1, "a=http://a.example:2380");
    } finally {
      var _ = Thread.interrupted();
    }
  }
}
