package dev.keelson.server.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Configuration files as users, templates and editors write them; the samples are in the resources.
 */
class ConfigFileTest {
  private static final String[] LINE_ENDS = {"\n", "\r\n", "\r"};

  @TempDir private Path scratch;

  @Test
  void aFileForEtcdThatAsksForNothingMoreIsTaken() throws IOException {
    var run = run(sample("etcd-sample.yml"));

    assertThat(run.config().timing().snapshotCount()).isEqualTo(10_000);
    assertThat(run.config().timing().watchProgressMillis()).isEqualTo(600_000);
    assertThat(run.config().membership().strictReconfigCheck()).isFalse();
    assertThat(run.config().log().level()).isEqualTo(ServerConfig.LogLevel.DEBUG);
    assertThat(run.warnings())
        .singleElement()
        .asString()
        .startsWith("ignored etcd settings that have no effect in Keelson: ")
        .contains("max-wals")
        .doesNotContain("cert-file", "discovery-srv");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "max-wals: 6 | max-wals",
        "pre-vote: false | pre-vote",
        "enable-pprof: yes | enable-pprof",
        "compact-hash-check-time: 6000000000 | compact-hash-check-time",
        "client-transport-security: {allowed-cn: a} | client-transport-security.allowed-cn",
        "discovery-config: {client: {servername: a}} | discovery-config.client.servername",
        "client-transport-security: on | client-transport-security"
      })
  void aSettingOfEtcdThatWouldChangeSomethingIsRefusedByItsName(String line, String key) {
    assertThat(refused(line))
        .isEqualTo(
            ("--config-file=m.yml: '%s' is an etcd setting that this version of Keelson"
                    + " does not support")
                .formatted(key));
  }

  @Test
  void tabsAreWhiteSpaceButBeforeAKey() throws IOException {
    var config = run(sample("tabs.yml")).config();

    assertThat(config.identity().name()).isEqualTo("a");
    assertThat(config.identity().dataDir()).isEqualTo(Path.of("data").toAbsolutePath());
    assertThat(config.timing().snapshotCount()).isEqualTo(50_000);
    assertThat(config.initialCluster().token()).isEqualTo("blue\tgreen");
    assertThat(config.listeners().listenPeerUrls())
        .map(MemberUrl::port)
        .containsExactly(7001, 7002);
    assertThat(config.http().origins())
        .containsExactlyInAnyOrder("http://a.example", "http://b.example");
    assertThat(refused("cors:\n\t- http://a\n")).contains("line 2", "Do not use \\t(TAB)");
  }

  /** Text that was copied from a web page has such spaces. */
  @Test
  void noBreakSpacesAreSpacesButInAValue() {
    var config =
        run("""
        name:~a
        client-transport-security:
        ~~client-cert-auth:~false
        initial-cluster-token: 'b~c'~# blue
        """
                .replace('~', '\u00A0'))
            .config();

    assertThat(config.identity().name()).isEqualTo("a");
    assertThat(config.initialCluster().token()).isEqualTo("b\u00A0c");
  }

  @Test
  void jsonMayBeIndentedByTabs() throws IOException {
    var config = run(sample("tabs.json")).config();

    assertThat(config.identity().name()).isEqualTo("a");
    assertThat(config.listeners().listenPeerUrls()).hasSize(2);
    assertThat(config.timing().snapshotCount()).isEqualTo(50_000);
  }

  @Test
  void nullIsNoValueUnlessItIsQuoted() throws IOException {
    var config = run(sample("null.yml")).config();

    assertThat(config.identity().walDir()).isEmpty();
    assertThat(config.http().origins()).containsExactly("*");
    assertThat(config.initialCluster().members()).containsOnlyKeys("a");
    assertThat(config.log().level()).isEqualTo(ServerConfig.LogLevel.INFO);
    assertThat(config.listeners().listenPeerUrls()).hasSize(1);
    assertThat(config.initialCluster().token()).isEqualTo("null");
  }

  @Test
  void numbersAndSwitchesAreTakenAsTemplatesWriteThem() throws IOException {
    var config = run(sample("helm.yml")).config();

    assertThat(config.limits().quotaBackendBytes()).isEqualTo(4_294_967_296L);
    assertThat(config.timing().snapshotCount()).isEqualTo(1_000_000);
    assertThat(config.limits().maxRequestBytes()).isEqualTo(1_000_000);
    assertThat(config.membership().strictReconfigCheck()).isFalse();
  }

  /** Changes that an editor on another system makes to a file have no effect. */
  @ParameterizedTest(name = "{0}")
  @ValueSource(strings = {"etcd-sample.yml", "tabs.yml", "tabs.json", "null.yml", "helm.yml"})
  void lineEndsMarksAndEncodingsChangeNothing(String name) throws IOException {
    String text = sample(name);
    var expected = run(text).config();

    for (String lineEnd : LINE_ENDS) {
      String saved = text.replace("\n", lineEnd);
      assertThat(saved(saved, StandardCharsets.UTF_8)).isEqualTo(expected);
      assertThat(saved("\uFEFF" + saved, StandardCharsets.UTF_8)).isEqualTo(expected);
      assertThat(saved("\uFEFF" + saved, StandardCharsets.UTF_16LE)).isEqualTo(expected);
      assertThat(saved("\uFEFF" + saved, StandardCharsets.UTF_16BE)).isEqualTo(expected);
    }
  }

  @Test
  void aFileInAnotherEncodingIsRefusedWithItsLine() throws IOException {
    var file = scratch.resolve("latin.yml");
    Files.write(file, "name: a\n# f\u00fcr alle\n".getBytes(StandardCharsets.ISO_8859_1));

    assertThat(ServerCommand.read(List.of("--config-file=" + file), Map.of(), ServerCommand.disk()))
        .isEqualTo(
            new ServerCommand.Refused(
                ConfigException.INVALID,
                "--config-file="
                    + file
                    + ": cannot be read: line 2 is not valid UTF-8; save the file as UTF-8"));
  }

  @Test
  void keysMayBeInAnyCaseButOnlyOnce() {
    assertThat(run("Name: a\nDATA-DIR: data\n").config().identity().name()).isEqualTo("a");
    assertThat(refused("name: a\nName: b\n")).endsWith("'Name' is specified more than once");
  }

  private ServerConfig saved(String text, Charset charset) throws IOException {
    var file = scratch.resolve("saved.yml");
    Files.write(file, text.getBytes(charset));
    var read = ServerCommand.read(List.of("--config-file=" + file), Map.of(), ServerCommand.disk());
    return ((ServerCommand.Run) read).config();
  }

  private static String sample(String name) throws IOException {
    try (var in = ConfigFileTest.class.getResourceAsStream("/config/" + name)) {
      return new String(requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static ServerCommand.Run run(String text) {
    return (ServerCommand.Run) read(text);
  }

  private static String refused(String text) {
    return ((ServerCommand.Refused) read(text)).line();
  }

  private static ServerCommand read(String text) {
    return ServerCommand.read(List.of("--config-file=m.yml"), Map.of(), _ -> text);
  }
}
