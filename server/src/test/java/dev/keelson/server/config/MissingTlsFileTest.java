package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.EtcdFlags;
import dev.keelson.server.StartException;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class MissingTlsFileTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"--cert-file", "--trusted-ca-file", "--peer-key-file", "--peer-crl-file"})
  void missingFileIsReportedWithItsFlag(String flag) throws Exception {
    var files = new CertificateFiles(directory.resolve("m.crt"), directory.resolve("m.key"));
    var day = Duration.ofDays(1);
    CertificateAuthority.create("ca", Instant.now(), day)
        .issue(CertificateProfile.member("m", List.of("127.0.0.1"), Instant.now(), day))
        .write(files);
    var missing = directory.resolve("missing");

    try (var flags = new EtcdFlags()) {
      String[] more = {
        "--listen-client-urls=https://127.0.0.1:" + flags.clientPort(),
        "--cert-file=" + files.certificate(),
        "--key-file=" + files.key(),
        "--peer-cert-file=" + files.certificate(),
        "--peer-key-file=" + files.key(),
        flag + "=" + missing
      };

      assertThatThrownBy(() -> flags.start("m", directory.resolve("data"), more).close())
          .isInstanceOf(StartException.class)
          .hasMessage(flag + ": " + missing + ": no such file");
    }
  }
}
