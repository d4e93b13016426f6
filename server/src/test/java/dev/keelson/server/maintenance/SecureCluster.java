package dev.keelson.server.maintenance;

import static org.awaitility.Awaitility.await;

import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import dev.keelson.tls.KeyedCertificate;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three members in this process that speak TLS with each other, each with files of its own in the
 * test's directory. Clients are served without TLS, and at a second port with it.
 */
final class SecureCluster implements AutoCloseable {
  static final int MEMBERS = 3;
  static final Duration YEAR = Duration.ofDays(365);
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Path directory;
  private final List<ReservedPort> clientPorts = new ArrayList<>();
  private final List<ReservedPort> secureClientPorts = new ArrayList<>();
  private final List<ReservedPort> peerPorts = new ArrayList<>();
  private final List<KeelsonServer> members = new ArrayList<>();

  private SecureCluster(Path directory) {
    this.directory = directory;
  }

  /** Starts all members with certificates of this authority. */
  static SecureCluster start(Path directory, CertificateAuthority authority) throws Exception {
    var cluster = new SecureCluster(directory);
    for (int member = 0; member < MEMBERS; member++) {
      cluster.clientPorts.add(ReservedPort.any());
      cluster.secureClientPorts.add(ReservedPort.any());
      cluster.peerPorts.add(ReservedPort.any());
      cluster.certify(member, authority);
      cluster.trust(member, authority);
      cluster.revoke(member, authority, List.of());
    }
    for (int member = 0; member < MEMBERS; member++) {
      cluster.members.add(KeelsonServer.start(cluster.config(member)));
    }
    return cluster;
  }

  void restart(int member) throws Exception {
    members.get(member).close();
    members.set(member, KeelsonServer.start(config(member)));
  }

  KeelsonServer member(int member) {
    return members.get(member);
  }

  void awaitAllConnected() {
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> members.stream().allMatch(KeelsonServer::knowsAll));
  }

  int clientPort(int member) {
    return clientPorts.get(member).number();
  }

  /** Where members speak TLS, with clients and with each other. */
  List<Integer> securePorts() {
    return IntStream.range(0, MEMBERS)
        .flatMap(
            member ->
                IntStream.of(
                    secureClientPorts.get(member).number(), peerPorts.get(member).number()))
        .boxed()
        .toList();
  }

  // ---- Files ------------------------------------------------------------------------------------

  CertificateFiles files(String name) {
    return new CertificateFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
  }

  /** Gives a member a certificate that is valid from now on. */
  X509Certificate certify(int member, CertificateAuthority authority) throws IOException {
    return certify(member, authority, Instant.now());
  }

  X509Certificate certify(int member, CertificateAuthority authority, Instant from)
      throws IOException {
    KeyedCertificate issued =
        authority.issue(CertificateProfile.member("m" + member, List.of("127.0.0.1"), from, YEAR));
    issued.write(files("m" + member));
    return issued.certificate();
  }

  void trust(int member, CertificateAuthority... authorities) throws IOException {
    CertificateAuthority.writeBundle(authorities(member), List.of(authorities));
  }

  /** Lets a member know which certificates of other members are revoked. */
  void revoke(int member, CertificateAuthority authority, List<X509Certificate> certificates)
      throws IOException {
    Files.write(revocations(member), authority.revoke(certificates, Instant.now(), YEAR));
  }

  private Path authorities(int member) {
    return directory.resolve("ca-" + member + ".crt");
  }

  private Path revocations(int member) {
    return directory.resolve("revoked-" + member + ".crl");
  }

  // ---- Connections between members --------------------------------------------------------------

  /** Whether a member takes a new connection that another one would make now. */
  boolean answers(int member, int caller) throws TlsException {
    return answers(member, TlsContexts.open(settings(caller), List.of()));
  }

  boolean answers(int member, TlsContexts caller) {
    return new MemberQuery(Optional.of(caller)).ask(peerUrl(member), PATIENCE).isPresent();
  }

  private TlsSettings settings(int member) {
    return settings(files("m" + member), authorities(member));
  }

  static TlsSettings settings(CertificateFiles files, Path authorities) {
    return new TlsSettings(
        Optional.of(files),
        Optional.empty(),
        Optional.of(authorities),
        true,
        Optional.empty(),
        new TlsSettings.Allowed(List.of(), List.of(), false),
        TlsSettings.Protocols.DEFAULT);
  }

  private ServerConfig config(int member) throws ConfigException {
    String url = peerUrl(member);
    String clients = "http://127.0.0.1:" + clientPort(member);
    var files = files("m" + member);
    return ServerConfig.of(
        "--name=m" + member,
        "--data-dir=" + directory.resolve("data-" + member),
        "--listen-client-urls="
            + clients
            + ",https://127.0.0.1:"
            + secureClientPorts.get(member).number(),
        "--advertise-client-urls=" + clients,
        "--cert-file=" + files.certificate(),
        "--key-file=" + files.key(),
        "--listen-peer-urls=" + url,
        "--initial-advertise-peer-urls=" + url,
        "--initial-cluster="
            + IntStream.range(0, MEMBERS)
                .mapToObj(other -> "m" + other + "=" + peerUrl(other))
                .collect(Collectors.joining(",")),
        "--peer-cert-file=" + files.certificate(),
        "--peer-key-file=" + files.key(),
        "--peer-trusted-ca-file=" + authorities(member),
        "--peer-crl-file=" + revocations(member),
        "--peer-client-cert-auth");
  }

  private String peerUrl(int member) {
    return "https://127.0.0.1:" + peerPorts.get(member).number();
  }

  @Override
  public void close() {
    members.forEach(KeelsonServer::close);
    List.of(clientPorts, secureClientPorts, peerPorts)
        .forEach(ports -> ports.forEach(ReservedPort::close));
  }
}
