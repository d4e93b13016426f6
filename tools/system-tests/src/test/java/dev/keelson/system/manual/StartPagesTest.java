package dev.keelson.system.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.member.testing.External;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.system.manual.Page.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the README and of the start pages, and checks the output that they show. */
@Tag("full")
@Timeout(900)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
class StartPagesTest {
  private static final String FLAGS_OF_M1 =
      " --name=m1 --data-dir=/var/lib/etcd --initial-cluster=m1=http://10.0.0.1:2380"
          + " --listen-client-urls=http://10.0.0.1:2379"
          + " --advertise-client-urls=http://10.0.0.1:2379"
          + " --listen-peer-urls=http://10.0.0.1:2380"
          + " --initial-advertise-peer-urls=http://10.0.0.1:2380";

  private Site site;
  private Terminal terminal;

  @BeforeEach
  void createSite(@TempDir Path scratch) throws IOException {
    site = new Site(scratch);
    terminal = site.machine("10.0.0.1");
    External.needsProgram("curl");
  }

  @AfterEach
  void stopProcesses() {
    site.close();
  }

  @Test
  void readmeAndLocalCluster() throws IOException {
    Page readme =
        Page.read("README.md")
            .skip("docker compose", "needs Docker; ComposeTutorialTest covers it")
            .skip("deploy/compose-chaos", "needs Docker; ComposeTutorialTest covers it")
            .skip("./dev test", "it runs the tests; source-test.sh covers it")
            .skip("kubectl delete", "needs Kubernetes; kubernetes-test.sh undoes a namespace")
            .skip("./keelson undo", "needs Kubernetes; kubernetes-test.sh undoes a namespace");
    Page cluster =
        Page.read("docs/start/cluster.md")
            .skip("./keelson example", "StoriesTest and KubernetesExampleTest run the examples");

    // Both pages start the same cluster, so one start serves both.
    List<Command> up = cluster.take("./keelson up");
    assertThat(readme.take("./keelson up"))
        .map(command -> command.text().replaceFirst(" +#.*", ""))
        .containsExactly(up.getFirst().text());
    terminal.startOnFreePorts(up);
    terminal.start(readme.take("./keelson put"));
    terminal.run(cluster.take("export ETCDCTL_ENDPOINTS"));

    readme.assertCovered();
    cluster.assertCovered();
  }

  @Test
  void kubernetes() throws IOException {
    Page page =
        Page.read("docs/start/kubernetes.md")
            .skip("./keelson example", "needs Kubernetes; KubernetesExampleTest runs it")
            .skip("docker tag", "needs Docker; kubeadm-test.sh reads the tags from the page")
            .skip("kubeadm upgrade", "needs a Kubernetes cluster; see kubeadm-test.sh")
            .skip("k3s server", "needs k3s; kubernetes-test.sh tests its storage library");

    terminal.startOnFreePorts(page.take("./keelson up --tls")).awaitLine("Ctrl-C");
    terminal.run(page.take("export ETCDCTL_ENDPOINTS"));
    terminal.run(page.take("export ETCDCTL_CACERT"));
    terminal.run(page.take("keelson quota set"));
    terminal.run(page.take("keelson quota set"));

    page.assertCovered();
  }

  @Test
  void migrationFromEtcd() throws IOException {
    External.needsEtcd();
    Page page =
        Page.read("docs/start/from-etcd.md")
            .skip("systemctl stop etcd", "needs systemd; the test stops etcd with SIGTERM");

    TestProcess etcd = startEtcd();
    terminal.run("keelson put --endpoints=10.0.0.1:2379 before 1");
    TestProcess migrate = terminal.start(page.take("keelson migrate"));
    TestProcess target = terminal.start(page.take("keelson snapshot restore"));
    terminal.run("keelson put --endpoints=10.0.0.1:2379 during 2");
    terminal.awaitServing(target, "curl -fsS http://10.0.0.1:12379/readyz");
    terminal.awaitServing(migrate, "keelson get --endpoints=10.0.0.1:12379 during | grep 2");
    migrate.stop();
    TestProcess cutOver = terminal.start(page.take("keelson migrate"));
    etcd.stop();
    assertThat(cutOver.awaitExit()).as(cutOver.logTail()).isZero();
    terminal.run("keelson put --endpoints=10.0.0.1:2379 after 3", "OK");
    target.stop();

    // The same etcd member is then migrated in place.
    TestProcess keelson = terminal.start(page.take("systemctl stop etcd"));
    terminal.awaitServing(keelson, "keelson alarm disarm --endpoints=10.0.0.1:2379");
    terminal.awaitServing(keelson, "curl -fsS http://10.0.0.1:2379/readyz");
    terminal.run("keelson get --endpoints=10.0.0.1:2379 before", "before", "1");
    assertThat(terminal.file("/var/lib/etcd/member.etcd")).isDirectory();

    page.assertCovered();
  }

  @Test
  void standbyInAnotherRegion() throws IOException {
    Page page = Page.read("docs/operate/standby-region.md");
    Terminal region = site.machine("10.0.0.4");
    TestProcess main = terminal.start("keelson server" + FLAGS_OF_M1);
    // A put that is repeated after a timeout could be applied twice, and change the revision below.
    terminal.awaitServing(main, "curl -fsS http://10.0.0.1:2379/readyz");
    terminal.run("keelson put --endpoints=10.0.0.1:2379 before 1");
    terminal.eventually(page.take("keelson member add"));
    List<Command> server = page.take("keelson server");
    TestProcess standby = region.start(server);
    terminal.run("keelson put --endpoints=10.0.0.1:2379 later 2");
    region.awaitServing(
        standby, "keelson get --endpoints=10.0.0.4:2379 --consistency=s later | grep 2");
    region.run(
        "curl -fsS http://10.0.0.4:2379/metrics | grep '^etcd_debugging_mvcc_current_revision 3'");

    main.close();
    standby.stop();
    region.run(page.take("keelson recover"));

    region.awaitServing(region.start(server), "keelson put --endpoints=10.0.0.4:2379 after 3");
    region.run("keelson get --endpoints=10.0.0.4:2379 later", "later", "2");
    region.run(
        "keelson get --endpoints=10.0.0.4:2379 after -w json", "...\"revision\":100000000...");
    page.assertCovered();
  }

  @Test
  void staleCommandsWrongOutputAndNewBlocksFail() {
    var page =
        new Page(
            "stale.md",
            """
            ```sh
            keelson removed-command
            ```
            ```console
            $ echo new
            old
            ```
            ```sh
            echo not run
            ```
            """);

    assertThatThrownBy(() -> terminal.run(page.take("keelson"))).hasMessageContaining("removed");
    assertThatThrownBy(() -> terminal.run(page.take("echo new"))).hasMessageContaining("old");
    assertThatThrownBy(page::assertCovered).hasMessageContaining("echo not run");
    assertThatThrownBy(() -> new Page("unlabeled.md", "```\nls\n```\n"))
        .hasMessageContaining("language");
  }

  private TestProcess startEtcd() {
    TestProcess etcd = terminal.start(External.ETCD + FLAGS_OF_M1);
    terminal.awaitServing(etcd, "curl -fsS http://10.0.0.1:2379/health");
    return etcd;
  }
}
