package dev.keelson.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.External;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.system.manual.Page.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Performs the installation of the production checklist with the commands of that page. */
@Timeout(900)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
@Tag("full")
@Tag("safety")
class ProductionChecklistTest {
  private static final Path PACKAGE = Page.ROOT.resolve("deploy/package");

  @Test
  void completeInstallation(@TempDir Path scratch) throws IOException {
    External.needsProgram("curl");
    Page page =
        Page.read("docs/operate/production-checklist.md")
            .skip("apt install", "changes the machine; install-test.sh installs the package")
            .skip("chown", "needs root and the user that the package creates")
            .skip("systemctl", "needs systemd; the test runs the unit's ExecStart instead");
    try (var site = new Site(scratch)) {
      Terminal admin = site.machine("10.0.0.9");
      var members = new ArrayList<Terminal>();
      for (int n = 1; n <= 3; n++) {
        members.add(installPackage(site.machine("10.0.0." + n)));
      }
      admin.run(page.take("keelson certificates"));
      configure(page, members);

      var services = new ArrayList<TestProcess>();
      for (Terminal member : members) {
        services.add(startService(member));
      }
      for (int i = 0; i < members.size(); i++) {
        awaitReady(members.get(i), services.get(i));
      }
      admin.run(page.take("export ETCDCTL_ENDPOINTS"));
      List<Command> neverBootstrap = page.take("sed");
      for (Terminal member : members) {
        member.run(neverBootstrap);
        assertThat(member.file("/etc/keelson/keelson.yml")).content().contains("state: existing");
      }

      admin.run(page.take("keelson user add root"));
      admin.run(page.take("keelson put"));
      // A busy test machine causes warnings (exit code 1), for example about its disk.
      for (Command doctor : page.take("keelson doctor")) {
        admin.run(doctor.text() + " > findings || { [ $? = 1 ] && grep ^warning findings; }");
      }
      services.getFirst().stop();
      awaitReady(members.getFirst(), startService(members.getFirst()));
      restoreDrill(page, admin);
    }
    page.assertCovered();
  }

  private static Terminal installPackage(Terminal machine) throws IOException {
    machine.run("mkdir -p /etc/keelson /etc/default /var/lib/keelson");
    Files.copy(PACKAGE.resolve("keelson.yml"), machine.file("/etc/keelson/keelson.yml"));
    Files.copy(PACKAGE.resolve("keelson.default"), machine.file("/etc/default/keelson"));
    return machine;
  }

  private static void configure(Page page, List<Terminal> members) {
    List<Command> identity = page.take("NAME=m1");
    List<Command> configuration = page.take("tar");
    assertThat(identity).hasSize(1);
    for (int n = 1; n <= members.size(); n++) {
      // The page shows the name and address of the first member.
      members.get(n - 1).run(identity.getFirst().text().replaceAll("1\\b", Integer.toString(n)));
      members.get(n - 1).run(configuration);
    }
  }

  /** Starts the packaged unit's command with its environment file and working directory. */
  private static TestProcess startService(Terminal member) throws IOException {
    return member.start(
        "bash -aec 'cd %s; . %s; exec %s'"
            .formatted(
                unitSetting("WorkingDirectory"),
                unitSetting("EnvironmentFile").replaceFirst("^-", ""),
                unitSetting("ExecStart")));
  }

  private static String unitSetting(String name) throws IOException {
    return Files.readAllLines(PACKAGE.resolve("keelson.service")).stream()
        .filter(line -> line.startsWith(name + "="))
        .map(line -> line.substring(name.length() + 1))
        .findFirst()
        .orElseThrow();
  }

  private static void awaitReady(Terminal member, TestProcess service) {
    member.awaitServing(service, "curl -fsS http://$IP:2381/readyz");
  }

  private static void restoreDrill(Page page, Terminal admin) {
    // The last write reaches the backup location within a second.
    admin.eventually(page.take("keelson snapshot verify"));
    TestProcess drill = admin.start(page.take("keelson snapshot restore"));
    admin.awaitServing(
        drill,
        "curl -fsS --cacert $ETCDCTL_CACERT --cert $ETCDCTL_CERT --key $ETCDCTL_KEY"
            + " https://127.0.0.1:12379/readyz");
    admin.run(page.take("keelson get"));
  }
}
