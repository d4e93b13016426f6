package dev.keelson.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateProfile;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A whole chain of certificates is exchanged, authority included, while clients write. */
@Timeout(300)
@Tag("full")
class CertificateRotationTest {
  @TempDir Path directory;
  private final CertificateAuthority before =
      CertificateAuthority.create("ca", Instant.now(), SecureCluster.YEAR);
  private final CertificateAuthority after =
      CertificateAuthority.create("ca", Instant.now(), SecureCluster.YEAR);

  @Test
  void writesGoOnWhileAuthorityAndCertificatesAreExchanged() throws Exception {
    try (var cluster = SecureCluster.start(directory, before)) {
      var writes = Writes.to(cluster.clientPort(0));

      eachMember(cluster, member -> cluster.trust(member, before, after));
      eachMember(cluster, member -> cluster.certify(member, after));
      eachMember(cluster, member -> cluster.trust(member, after));

      var old = passedBy(cluster);
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(
              () -> {
                for (int member = 0; member < SecureCluster.MEMBERS; member++) {
                  assertThat(cluster.answers(member, old)).isFalse();
                }
              });
      writes.endAndRead(cluster);
    }
  }

  /** A step of the exchange. */
  @FunctionalInterface
  private interface Step {
    void at(int member) throws IOException;
  }

  /** One after the other; after each, every member takes new connections of every other. */
  private static void eachMember(SecureCluster cluster, Step step) throws IOException {
    for (int member = 0; member < SecureCluster.MEMBERS; member++) {
      step.at(member);
      await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertAllTalk(cluster));
    }
    // The next step may rely on this one.
    cluster.awaitAllConnected();
  }

  private static void assertAllTalk(SecureCluster cluster) throws TlsException {
    for (int caller = 0; caller < SecureCluster.MEMBERS; caller++) {
      for (int member = 0; member < SecureCluster.MEMBERS; member++) {
        assertThat(cluster.answers(member, caller)).isTrue();
      }
    }
  }

  /** Of a member that the exchange has passed by. */
  private TlsContexts passedBy(SecureCluster cluster) throws IOException, TlsException {
    var bundle = directory.resolve("old-ca.crt");
    CertificateAuthority.writeBundle(bundle, List.of(before, after));
    var files = cluster.files("old");
    before
        .issue(
            CertificateProfile.member(
                "old", List.of("127.0.0.1"), Instant.now(), SecureCluster.YEAR))
        .write(files);
    return TlsContexts.open(SecureCluster.settings(files, bundle), List.of());
  }
}
