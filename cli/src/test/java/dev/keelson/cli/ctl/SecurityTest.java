package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands to a member that demands certificates. */
@Timeout(300)
@Tag("full")
class SecurityTest {
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir private static Path folder;
  private static final ReservedPort CLIENTS = ReservedPort.any();
  private static final ReservedPort PEERS = ReservedPort.any();
  private static KeelsonServer member;
  private static String endpoint;

  @BeforeAll
  static void startMember() throws IOException, StartException, ConfigException {
    Instant now = Instant.now();
    var authority = CertificateAuthority.create("ours", now, YEAR);
    authority.write(files("ca"));
    authority
        .issue(CertificateProfile.member("m1", List.of("127.0.0.1"), now, YEAR))
        .write(files("server"));
    authority.issue(CertificateProfile.client("ann", now, YEAR)).write(files("ann"));
    var others = CertificateAuthority.create("others", now, YEAR);
    others.write(files("others"));
    others.issue(CertificateProfile.client("bob", now, YEAR)).write(files("bob"));
    endpoint = CLIENTS.endpoint();
    String peer = PEERS.url();
    member =
        KeelsonServer.start(
            ServerConfig.of(
                "--name=m1",
                "--data-dir=" + folder.resolve("data"),
                "--listen-client-urls=https://" + endpoint,
                "--advertise-client-urls=https://" + endpoint,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=m1=" + peer,
                "--cert-file=" + folder.resolve("server.crt"),
                "--key-file=" + folder.resolve("server.key"),
                "--trusted-ca-file=" + folder.resolve("ca.crt"),
                "--client-cert-auth"));
  }

  private static CertificateFiles files(String name) {
    return new CertificateFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
  }

  @AfterAll
  static void stopMember() {
    member.close();
    CLIENTS.close();
    PEERS.close();
  }

  private static Run run(String line, String timeout) {
    var environment = Map.of("ETCDCTL_COMMAND_TIMEOUT", timeout, "ETCDCTL_DIAL_TIMEOUT", timeout);
    String whole = line.replace("ENDPOINT", endpoint).replace("DIR", folder.toString());
    return Run.of(whole, environment);
  }

  @ParameterizedTest
  @CsvSource({
    "--endpoints=https://ENDPOINT --cacert=DIR/ca.crt --cert=DIR/ann.crt --key=DIR/ann.key",
    "--endpoints=ENDPOINT --cacert=DIR/ca.crt --cert=DIR/ann.crt --key=DIR/ann.key",
    "--endpoints=ENDPOINT --insecure-skip-tls-verify --cert=DIR/ann.crt --key=DIR/ann.key"
  })
  void whoHasACertificateIsServed(String flags) {
    assertThat(run("get nothing " + flags, "120s")).isEqualTo(new Run(0, ""));
    assertThat(run("put a 1 " + flags, "120s")).isEqualTo(new Run(0, "OK\n"));
    assertThat(run("endpoint health --cluster " + flags, "120s").said())
        .startsWith("https://" + endpoint + " is healthy");
  }

  @ParameterizedTest
  @CsvSource({
    "https://ENDPOINT --cacert=DIR/others.crt, the server's certificate is not signed by a trusted"
        + " CA",
    "https://ENDPOINT, the server's certificate is not signed by a trusted CA",
    "ENDPOINT --cacert=DIR/ca.crt, Received fatal alert|rejected the client certificate",
    "ENDPOINT --cacert=DIR/ca.crt --cert=DIR/bob.crt --key=DIR/bob.key, Received fatal"
        + " alert|rejected the client certificate"
  })
  void anotherIsToldWhy(String flags, String why) {
    Run refused = run("get a --endpoints=" + flags, "3s");

    assertThat(refused.exitCode()).isEqualTo(CtlException.FAILED);
    assertThat(refused.said())
        .startsWith("Error: no member can be reached: " + endpoint + ": ")
        .containsPattern(why);
  }

  @Test
  void aFileThatCannotBeUsedIsNamed() {
    assertThat(run("get a --cacert=DIR/none.crt", "3s"))
        .isEqualTo(new Run(128, "Error: " + folder + "/none.crt: no such file\n"));
    assertThat(run("get a --cert=DIR/ann.crt --key=DIR/bob.key", "3s").said())
        .contains("bob.key: the private key does not match the certificate in");
  }
}
