package dev.keelson.server.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.tls.CertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/**
 * What {@code docker-compose.tls.yml} lays over {@code docker-compose.yml} makes secure members.
 */
class ComposeVariablesTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Path CERTIFICATES = Path.of("/certificates");

  @ParameterizedTest
  @ValueSource(strings = {"m1", "m2", "m3"})
  void bothPortsOfAMemberDemandCertificates(String member) throws IOException {
    var environment = new HashMap<String, String>();
    environment.putAll(variables("docker-compose.yml", member));
    environment.putAll(variables("docker-compose.tls.yml", member));
    environment.keySet().removeIf(name -> !name.startsWith("KEELSON_"));

    var read = ServerCommand.read(List.of("--data-dir=d"), environment, _ -> "");

    assertThat(read).isInstanceOf(ServerCommand.Run.class);
    var run = (ServerCommand.Run) read;
    assertThat(run.warnings()).isEmpty();
    assertThat(run.config().http().origins()).containsExactly("loopback");
    var own =
        new CertificateFiles(
            CERTIFICATES.resolve(member + ".crt"), CERTIFICATES.resolve(member + ".key"));
    for (var settings :
        List.of(run.config().security().clients(), run.config().security().peers())) {
      assertThat(settings.listening()).contains(own);
      assertThat(settings.authorities()).contains(CERTIFICATES.resolve("ca.crt"));
      assertThat(settings.clientCertificates()).isTrue();
    }
    assertThat(run.config().listeners().listenClientUrls().toString()).contains("https://");
    assertThat(String.valueOf(run.config().initialCluster().members().get(member)))
        .contains("https://" + member);
  }

  private static Map<String, String> variables(String file, String member) throws IOException {
    Map<?, ?> whole = new Yaml().load(Files.readString(ROOT.resolve(file)));
    Map<?, ?> variables = below(below(below(whole, "services"), member), "environment");
    var texts = new HashMap<String, String>();
    variables.forEach((name, value) -> texts.put(String.valueOf(name), String.valueOf(value)));
    return texts;
  }

  private static Map<?, ?> below(Map<?, ?> parent, String name) {
    return (Map<?, ?>) requireNonNull(parent.get(name), name);
  }
}
