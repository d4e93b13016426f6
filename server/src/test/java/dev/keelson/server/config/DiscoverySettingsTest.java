package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiscoverySettingsTest {
  private static Discovery discovery(String... flags) throws ConfigException {
    return ServerConfig.of(flags).initialCluster().discovery();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--initial-cluster=default=http://localhost:2380 --discovery-srv=a | cannot"
            + " be combined with --initial-cluster; specify only one of them",
        "--discovery-srv=a --discovery-endpoints=b:1 --discovery-token=t | cannot be"
            + " combined with --discovery-srv",
        "--discovery-token=t | --discovery-token=t: requires --discovery-endpoints to be set",
        "--discovery-endpoints=a --discovery-token=t | has no port; use",
        "--discovery-endpoints=a:1, --discovery-token=t | has an empty element",
        "--discovery-endpoints=a:1 --discovery-token=t/u | must not contain a slash",
        "--discovery-endpoints=a:1 --discovery-token=t --discovery-cert=c | requires"
            + " --discovery-key",
        "--discovery-endpoints=a:1 --discovery-token=t --discovery-user=u | requires"
            + " --discovery-password"
      })
  void aMistakeIsNamed(String flags, String reason) {
    assertThatThrownBy(() -> discovery(flags.split(" ")))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void aMemberThatFindsOthersKnowsOnlyItself() throws ConfigException {
    var initial = ServerConfig.of("--discovery-srv=a.example", "--discovery-srv-name=b");

    assertThat(initial.initialCluster().members()).containsOnlyKeys("default");
    assertThat(initial.initialCluster().discovery())
        .isEqualTo(new Discovery.Records("a.example", "b"));
  }

  @Test
  void endpointsMayBeUrls() throws ConfigException {
    var plain =
        (Discovery.Registry)
            discovery(
                "--discovery-endpoints=http://a:1,b:2",
                "--discovery-token=t",
                "--discovery-user=u:p");
    var secure =
        (Discovery.Registry)
            discovery(
                "--discovery-endpoints=https://a:1",
                "--discovery-token=t",
                "--discovery-cacert=/ca.pem");

    assertThat(plain)
        .isEqualTo(
            new Discovery.Registry(
                List.of("a:1", "b:2"),
                "t",
                Optional.empty(),
                Optional.of(new Discovery.Login("u", "p"))));
    assertThat(secure.endpoints()).containsExactly("a:1");
    assertThat(secure.tls().orElseThrow().authorities()).contains(Path.of("/ca.pem"));
  }

  /** With nanoseconds, as etcd's file has them. */
  @Test
  void etcdsFileHasThemInASectionOfItsOwn() {
    var text =
        """
        discovery-config:
          token: t
          client:
            endpoints: [http://a:1]
            dial-timeout: 2000000000
            secure: {insecure-transport: true}
            auth: {username: u, password: p}
        """;
    var run =
        (ServerCommand.Run)
            ServerCommand.readAsEtcd(List.of("--config-file=m.yml"), Map.of(), _ -> text);

    assertThat(run.config().initialCluster().discovery())
        .isEqualTo(
            new Discovery.Registry(
                List.of("a:1"), "t", Optional.empty(), Optional.of(new Discovery.Login("u", "p"))));
  }
}
