package dev.keelson.cli;

import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.tls.CertificateDirectory;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsException;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code keelson certificates}: makes what a cluster with TLS needs where there is no authority.
 */
final class CertificatesCommand {
  static final String USAGE =
      """
      keelson certificates: generate a CA and TLS certificates for a cluster

      Usage: keelson certificates DIR MEMBER[=HOST,...]...

      Creates these files in DIR, and keeps existing ones:
        ca.crt, ca.key          the CA; give only ca.crt to members and clients
        MEMBER.crt, MEMBER.key  one pair per member, valid for localhost, the member's name and
                                each HOST (a DNS name or an IP address)
        root.crt, root.key      a client certificate that authenticates as the user root

      All certificates are valid for ten years.

      Example:
        keelson certificates tls m1=10.0.1.11 m2=10.0.1.12 m3=10.0.1.13
      """;

  private static final Pattern MEMBER = Pattern.compile("([\\w.-]+)(?:=([\\w.:,*-]+))?");
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

  private CertificatesCommand() {}

  static int run(List<String> args, PrintStream out, PrintStream err) {
    if (args.stream().anyMatch(List.of("--help", "-help", "-h")::contains)) {
      out.print(USAGE);
      return ExitCode.OK;
    }
    try {
      return make(args, out, err);
    } catch (IllegalArgumentException e) {
      err.println(Escaped.message("keelson certificates: " + e.getMessage()));
      return ExitCode.USAGE;
    } catch (IOException | TlsException e) {
      err.println(Escaped.message("keelson certificates: " + e.getMessage()));
      return ExitCode.FAILED;
    }
  }

  private static int make(List<String> args, PrintStream out, PrintStream err)
      throws IOException, TlsException {
    if (args.size() < 2) {
      throw new IllegalArgumentException(
          "expected a directory and at least one member; see --help");
    }
    Path directory = directory(args.getFirst());
    var members = args.stream().skip(1).map(CertificatesCommand::member).toList();
    var certificates = CertificateDirectory.open(directory, Instant.now());
    for (Member member : members) {
      var files = certificates.member(member.name(), member.hosts());
      tell(out, files);
      var missing = missingHosts(files.certificate(), member.hosts());
      if (!missing.isEmpty()) {
        err.println(
            Escaped.message(
                "Warning: kept %s, which does not list %s. Delete it and its key to reissue it."
                    .formatted(files.certificate(), String.join(", ", missing))));
      }
    }
    tell(out, certificates.client());
    out.println(certificates.authority());
    return ExitCode.OK;
  }

  private static List<String> missingHosts(Path certificate, List<String> hosts)
      throws IOException {
    try (var in = Files.newInputStream(certificate)) {
      var parsed =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      var listed =
          Stream.ofNullable(parsed.getSubjectAlternativeNames())
              .flatMap(Collection::stream)
              .map(name -> normalized(name.get(1).toString()))
              .toList();
      return hosts.stream().filter(host -> !listed.contains(normalized(host))).toList();
    } catch (CertificateException e) {
      throw new IOException("failed to read " + certificate + ": " + e.getMessage(), e);
    }
  }

  private static String normalized(String host) {
    try {
      return InetAddress.ofLiteral(host).getHostAddress();
    } catch (IllegalArgumentException e) {
      return host.toLowerCase(Locale.ROOT);
    }
  }

  private static void tell(PrintStream out, CertificateFiles files) {
    out.println(files.certificate());
  }

  private static Path directory(String name) {
    try {
      Path directory = Path.of(name);
      if (name.startsWith("-") || (Files.exists(directory) && !Files.isDirectory(directory))) {
        throw new IllegalArgumentException("'" + name + "' is not a directory; see --help");
      }
      return directory;
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("'" + name + "': " + e.getReason(), e);
    }
  }

  private record Member(String name, List<String> hosts) {}

  private static Member member(String word) {
    var match = MEMBER.matcher(word);
    if (!match.matches() || List.of("ca", CertificateDirectory.CLIENT).contains(match.group(1))) {
      throw new IllegalArgumentException(
          "'"
              + word
              + "' is not a valid member: use NAME or NAME=HOST,...; the names ca and root are"
              + " reserved");
    }
    var hosts = new ArrayList<>(LOOPBACK);
    hosts.add(match.group(1));
    if (match.group(2) != null) {
      hosts.addAll(List.of(match.group(2).split(",")));
    }
    return new Member(match.group(1), hosts);
  }
}
