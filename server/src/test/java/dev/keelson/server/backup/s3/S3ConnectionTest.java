package dev.keelson.server.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.api.port.TestCertificates;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.support.age.Identities;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings take effect on the wire, against servers on loopback. */
@Tag("full")
class S3ConnectionTest {
  private static final String NO_METADATA = "aws.disableEc2Metadata";

  @TempDir private Path home;

  private final Map<String, String> environment = new HashMap<>();
  private final S3Bucket bucket =
      new S3Bucket(
          new BackupLocation.Bucket("backups", ""),
          () -> S3Connection.open(new S3Settings(environment)),
          Identities.NONE);

  @BeforeAll
  static void neverAskTheMachine() {
    System.setProperty(NO_METADATA, "true");
  }

  @AfterAll
  static void reset() {
    System.clearProperty(NO_METADATA);
  }

  @BeforeEach
  void writeCredentials() throws IOException {
    environment.put("HOME", home.toString());
    var _ = Files.createDirectory(home.resolve(".aws"));
    write("credentials", "[default]\naws_access_key_id = key\naws_secret_access_key = secret\n");
  }

  private void write(String file, String content) throws IOException {
    var _ = Files.writeString(home.resolve(".aws").resolve(file), content);
  }

  @Test
  void requestsAreSignedForTheDefaultRegion() throws IOException {
    try (var server = new S3Double()) {
      environment.put("AWS_ENDPOINT_URL", server.url());
      environment.put("AWS_DEFAULT_REGION", "eu-central-1");

      assertThat(bucket.list("")).isEmpty();

      assertThat(server.lastHeader("Authorization")).contains("/eu-central-1/s3/");
    }
  }

  @Test
  void anEndpointWithoutASchemeIsAnOrdinaryFailure() {
    environment.put("AWS_ENDPOINT_URL_S3", "localhost:9000");

    assertThatThrownBy(() -> bucket.list(""))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("AWS_ENDPOINT_URL_S3=localhost:9000: must be http://");
  }

  @ParameterizedTest
  @ValueSource(strings = {"AWS_CA_BUNDLE", "SSL_CERT_FILE"})
  void aPrivateCaIsTrustedOnceItIsConfigured(String variable) throws IOException {
    var validity = Duration.ofDays(1);
    var ca = CertificateAuthority.create("private", Instant.now(), validity);
    var own =
        ca.issue(CertificateProfile.member("s3", List.of("127.0.0.1"), Instant.now(), validity));
    try (var server = new S3Double(new TestCertificates(home).http(Optional.of(own)))) {
      environment.put("AWS_ENDPOINT_URL", server.url());
      write("config", "[default]\nmax_attempts = 1\n");
      assertThatThrownBy(() -> bucket.list("")).hasMessageContaining("PKIX");

      CertificateAuthority.writeBundle(home.resolve("private.pem"), List.of(ca));
      environment.put(variable, home.resolve("private.pem").toString());

      assertThat(bucket.list("")).isEmpty();
    }
  }

  /** The double is the proxy, so the host name is never resolved. */
  @Test
  void theBucketCanBeAHostNameBehindAProxy() throws IOException {
    try (var server = new S3Double()) {
      environment.put("http_proxy", server.url().replace("//", "//user:p%40ss@"));
      write(
          "config",
          "[default]\nendpoint_url = http://localhost\ns3 =\n  addressing_style = virtual\n");

      bucket.append("object", new byte[] {1});

      assertThat(server.objects()).containsOnlyKeys("object");
      assertThat(server.lastHeader("Host")).isEqualTo("backups.localhost");
      assertThat(server.lastHeader("Proxy-Authorization")).isEqualTo("Basic dXNlcjpwQHNz");
    }
  }
}
