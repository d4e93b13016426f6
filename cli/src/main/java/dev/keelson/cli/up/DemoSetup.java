package dev.keelson.cli.up;

import dev.keelson.cli.up.ClusterPlan.PlannedMember;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Tls;
import dev.keelson.tls.CertificateDirectory;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What {@code --demo} adds to a cluster: backups, and certificates that name the demo's clients.
 * Without {@code --tls}, the client ports serve TLS in addition to plaintext.
 */
record DemoSetup(
    ClusterDirectory directory,
    ClusterCertificates certificates,
    Map<String, CertificateFiles> clients) {
  /** Creates the certificates that are missing. */
  static DemoSetup in(ClusterDirectory directory) throws UpException {
    Path place = directory.root().resolve(directory.plan().tls() ? "tls" : "demo-tls");
    try {
      var certificates = ClusterCertificates.in(place, directory.plan());
      var issuer = CertificateDirectory.open(place, Instant.now());
      var clients = new HashMap<String, CertificateFiles>();
      for (String name : DemoData.CLIENTS.keySet()) {
        clients.put(name, issuer.client(name));
      }
      return new DemoSetup(directory, certificates, clients);
    } catch (IOException | TlsException e) {
      throw new UpException(
          "--demo: failed to create certificates in " + place + ": " + e.getMessage());
    }
  }

  /** These follow the member's other flags, and so replace them. */
  List<String> flags(PlannedMember member) {
    var flags = new ArrayList<>(List.of("--backup-dir=" + directory.root().resolve("backups")));
    if (!directory.plan().tls()) {
      flags.add("--listen-client-urls=" + member.clientUrl() + "," + secureUrl(member));
      flags.addAll(certificates.clientFlags(member));
    }
    return flags;
  }

  private static String secureUrl(PlannedMember member) {
    return "https://" + member.endpoint();
  }

  KeelsonClient connect(String name) {
    var files = Objects.requireNonNull(clients.get(name));
    return KeelsonClient.builder()
        .endpoints(directory.plan().members().stream().map(DemoSetup::secureUrl).toList())
        .tls(Tls.trusting(certificates.authority()).showing(files.certificate(), files.key()))
        .build();
  }
}
