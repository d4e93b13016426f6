package dev.keelson.examples.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A whole control plane on three members, whose leader is killed. */
@Timeout(600)
@Tag("extended")
class KubernetesExampleTest {
  @Test
  void aDeploymentGrowsWhileTheLeaderIsKilled() throws Exception {
    var folders =
        Programs.usualFolders(
            System.getenv().getOrDefault("PATH", ""), Path.of(System.getProperty("keelson.root")));
    var programs = Programs.in(folders);
    assumeTrue(programs.isPresent(), "needs the programs of Kubernetes");
    var said = new CopyOnWriteArrayList<String>();

    KubernetesExample.show(
        programs.get(),
        Path.of(System.getProperty("keelson.root"), "keelson"),
        said::add,
        (_, _) -> {});

    assertThat(said)
        .contains(
            "30 pods are ready", "all objects are back, with the same UIDs and service address")
        .anyMatch(line -> line.startsWith("nothing was missed"));
  }
}
