package dev.keelson.cli.up;

import dev.keelson.cli.up.ClusterPlan.PlannedMember;
import dev.keelson.server.support.ShellCommand;
import dev.keelson.tls.CertificateDirectory;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSockets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The certificates of a cluster with TLS: of its authority, of each member, and of one client.
 *
 * @param authority a file
 * @param members by name
 */
record ClusterCertificates(
    Path authority, Map<String, CertificateFiles> members, CertificateFiles client) {
  private static final List<String> HOSTS = List.of("localhost", ClusterPlan.HOST, "::1");

  ClusterCertificates {
    members = Map.copyOf(members);
  }

  /** Makes those that are missing. */
  static ClusterCertificates in(Path directory, ClusterPlan plan) throws IOException, UpException {
    try {
      var certificates = CertificateDirectory.open(directory, Instant.now());
      var members = new HashMap<String, CertificateFiles>();
      for (PlannedMember member : plan.members()) {
        members.put(member.name(), certificates.member(member.name(), HOSTS));
      }
      return new ClusterCertificates(certificates.authority(), members, certificates.client());
    } catch (TlsException e) {
      throw new UpException(
          e.getMessage() + "; remove " + directory + " to generate new certificates");
    }
  }

  /** By which a member shows its certificate, and wants to see those of clients and peers. */
  List<String> flags(PlannedMember member) {
    var flags = new ArrayList<>(clientFlags(member));
    clientFlags(member).forEach(flag -> flags.add("--peer-" + flag.substring(2)));
    return flags;
  }

  /** The same for clients only. */
  List<String> clientFlags(PlannedMember member) {
    var own = members.get(member.name());
    if (own == null) {
      throw new IllegalArgumentException(member.name());
    }
    return List.of(
        "--cert-file=" + own.certificate(),
        "--key-file=" + own.key(),
        "--trusted-ca-file=" + authority,
        "--client-cert-auth=true");
  }

  /** For the connections of this console. */
  TlsSockets sockets() throws UpException {
    try {
      return TlsSockets.open(Optional.of(authority), Optional.of(client), true);
    } catch (TlsException e) {
      throw new UpException(String.valueOf(e.getMessage()));
    }
  }

  /** The flags with which a command connects. */
  List<String> clientFlags() {
    return List.of(
        "--cacert=" + authority, "--cert=" + client.certificate(), "--key=" + client.key());
  }

  /** For a shell: what {@code keelson} and etcdctl read. */
  List<String> exports() {
    return List.of(
        "export ETCDCTL_CACERT=" + ShellCommand.quote(authority.toString()),
        "export ETCDCTL_CERT=" + ShellCommand.quote(client.certificate().toString()),
        "export ETCDCTL_KEY=" + ShellCommand.quote(client.key().toString()));
  }
}
