package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An empty member of three finds backups. */
@Tag("MB-bootstrap")
class BackupGuardTest {
  @TempDir private Path backups;
  private ServerConfig config;
  private MemberTable initial;

  @BeforeEach
  void configure() throws ConfigException, IOException {
    Files.createFile(backups.resolve("keelson-20261223T233005Z-48211-3f9a12c7.db"));
    config =
        ServerConfig.of(
            "--name=a",
            "--backup-dir=" + backups,
            "--initial-advertise-peer-urls=http://127.0.0.1:1",
            "--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3");
    initial = ClusterBirth.tableOf(config.initialCluster().peerUrls(), "etcd-cluster");
  }

  private BootstrapPlan enter(Optional<MemberTable> response) throws StartException {
    var machine = Machine.own(config);
    MemberLookup lookup = (_, _) -> response;
    var context = machine.startupContext(lookup, new UnexpectedEvents());
    return new BackupGuard(config, context)
        .check(BootstrapPlan.of(config, machine.random(), lookup));
  }

  @Test
  void itExitsIfNoPeerResponds() {
    assertThatThrownBy(() -> enter(Optional.empty())).hasMessageContaining("holds backups");
  }

  @Test
  void itDoesNotGiveAQuorumToAnotherEmptyMember() {
    assertThatThrownBy(() -> enter(Optional.of(initial))).hasMessageContaining("holds backups");
  }

  @Test
  void itJoinsAClusterThatHasHadAQuorumWithoutIt() throws StartException {
    long other = ClusterBirth.memberId(List.of("http://127.0.0.1:2"), "etcd-cluster");
    var running = initial.with(initial.find(other).orElseThrow().published("b", List.of()));

    assertThat(enter(Optional.of(running)).identity().clusterId()).isEqualTo(initial.clusterId());
  }
}
