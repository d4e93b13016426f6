package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.ModelMember;
import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cut-over refuses an address that old clients could not use, or that strangers could. */
@Tag("full")
@Tag("safety")
@Timeout(300)
class TakeoverSecurityTest {
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir private Path folder;

  @Test
  void onlyTheSameProtectionAndTrustedCertificatesPass() throws Exception {
    issue("ours");
    issue("other");
    try (var old = new ModelMember(folder.resolve("old"));
        var fresh = new ModelMember(folder.resolve("new"));
        var typo = ReservedPort.any()) {
      start(old, "ours", true, "");
      String client = " --endpoints=" + https(old) + tls("", "ours");
      Path snapshot = folder.resolve("migrate.db");
      assertThat(Run.of("put k v --command-timeout=1m" + client, Map.of()).exitCode()).isZero();
      assertThat(Run.of("snapshot save " + snapshot + client, Map.of()).exitCode()).isZero();
      assertThat(fresh.restore(snapshot).exitCode()).isZero();
      String migrate =
          "migrate " + https(fresh) + " --command-timeout=1m --snapshot=" + snapshot + client;

      record Mistake(String takeover, String ca, boolean mutual, String message) {}
      for (var mistake :
          List.of(
              new Mistake(
                  old.endpoint(), "ours", true, "with no TLS, but the old cluster uses mutual TLS"),
              new Mistake(
                  https(old),
                  "ours",
                  false,
                  "with TLS without client certificates, but the old cluster uses mutual TLS"),
              new Mistake("https://192.0.2.1:2379", "ours", true, "does not have that address"),
              new Mistake(https(old), "other", true, "would fail the TLS handshake"),
              new Mistake(
                  "https://" + typo.endpoint(),
                  "ours",
                  true,
                  "which the old cluster does not serve"))) {
        start(fresh, mistake.ca, mistake.mutual, mistake.takeover);
        for (String mode : List.of(" --dry-run", " --cut-over --stop-command=false")) {
          Run run = Run.of(migrate + tls("dest-", mistake.ca) + mode, Map.of());
          assertThat(run.said())
              .contains(mistake.message)
              .doesNotContain("copied the last revision");
          assertThat(run.exitCode()).isOne();
        }
      }

      old.stop();
      start(fresh, "ours", false, https(old));
      assertThat(
              Run.of(migrate + tls("dest-", "ours") + " --cut-over --old-cluster-stopped", Map.of())
                  .said())
          .contains("but the old cluster uses mutual TLS");

      start(old, "ours", true, "");
      start(fresh, "ours", true, https(old));
      var cutOver =
          RunningCommand.start(
              Map.of(), (migrate + tls("dest-", "ours") + " --cut-over").split(" ", -1));
      cutOver.awaitText("waiting until the old cluster is stopped");
      old.stop();
      assertThat(cutOver.awaitEnd().said())
          .contains("serves the old cluster's clients at " + https(old));
    }
  }

  private void issue(String name) throws IOException {
    var ca = CertificateAuthority.create(name, Instant.now(), YEAR);
    ca.write(
        new CertificateFiles(folder.resolve(name + "-ca.crt"), folder.resolve(name + "-ca.key")));
    ca.issue(CertificateProfile.member(name, List.of("127.0.0.1"), Instant.now(), YEAR))
        .write(new CertificateFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key")));
  }

  private String tls(String prefix, String name) {
    return " --%1$scacert=%2$s-ca.crt --%1$scert=%2$s.crt --%1$skey=%2$s.key"
        .formatted(prefix, folder.resolve(name));
  }

  private static String https(ModelMember member) {
    return member.endpoint().replace("http:", "https:");
  }

  private void start(ModelMember member, String name, boolean mutual, String takeover)
      throws Exception {
    member.stop();
    Path files = folder.resolve(name);
    var flags =
        new ArrayList<>(
            List.of(
                "--listen-client-urls=" + https(member),
                "--advertise-client-urls=" + https(member),
                "--cert-file=" + files + ".crt",
                "--key-file=" + files + ".key"));
    if (mutual) {
      flags.add("--trusted-ca-file=" + files + "-ca.crt");
    }
    if (!takeover.isEmpty()) {
      flags.add("--takeover-client-urls=" + takeover);
    }
    var _ = member.start(flags.toArray(String[]::new));
  }
}
