package dev.keelson.server.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The precedence of settings is that of the AWS CLI. Nothing here opens a connection. */
class S3SettingsTest {
  private static final String CONFIG =
      """
      [default]
      region = from-default
      [profile plain]
      region = from-profile
      endpoint_url = http://profile.test
      ca_bundle = ~/profile.pem
      [profile serviced]
      endpoint_url = http://profile.test
      services = local
      s3 =
        addressing_style = virtual
      [profile ignoring]
      endpoint_url = http://profile.test
      ignore_configured_endpoint_urls = true
      [profile broken]
      services = missing
      [services local]
      s3 =
        endpoint_url = http://service.test
      """;

  @TempDir private Path home;

  @BeforeEach
  void writeConfig() throws IOException {
    var _ =
        Files.writeString(Files.createDirectory(home.resolve(".aws")).resolve("config"), CONFIG);
  }

  private S3Settings settings(String variables) {
    var environment = new HashMap<String, String>();
    environment.put("HOME", home.toString());
    for (String variable : variables.split(" ", -1)) {
      int equals = variable.indexOf('=');
      environment.put(variable.substring(0, equals), variable.substring(equals + 1));
    }
    return new S3Settings(environment);
  }

  @ParameterizedTest
  @CsvSource({
    "AWS_REGION=, from-default",
    "AWS_PROFILE=plain, from-profile",
    "AWS_DEFAULT_PROFILE=plain, from-profile",
    "AWS_PROFILE=plain AWS_DEFAULT_REGION=second, second",
    "AWS_REGION=first AWS_DEFAULT_REGION=second, first",
    "AWS_CONFIG_FILE=/dev/null, none"
  })
  void region(String variables, String expected) {
    assertThat(settings(variables).region().orElse("none")).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "AWS_ENDPOINT_URL=, none, false",
    "AWS_PROFILE=plain, profile.test, true",
    "AWS_PROFILE=serviced, service.test, false",
    "AWS_PROFILE=serviced AWS_ENDPOINT_URL=http://all.test, all.test, false",
    "AWS_ENDPOINT_URL=http://all.test AWS_ENDPOINT_URL_S3=http://s3.test, s3.test, true",
    "AWS_PROFILE=ignoring, none, false",
    "AWS_PROFILE=plain AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true, none, false"
  })
  void endpointAndAddressingStyle(String variables, String host, boolean pathStyle) {
    assertThat(settings(variables).endpoint().map(URI::getHost).orElse("none")).isEqualTo(host);
    assertThat(settings(variables).isPathStyle()).isEqualTo(pathStyle);
  }

  @ParameterizedTest
  @CsvSource({
    "AWS_ENDPOINT_URL_S3=localhost:9000, AWS_ENDPOINT_URL_S3=localhost:9000: must be http://",
    "AWS_ENDPOINT_URL=127.0.0.1:9000, AWS_ENDPOINT_URL=127.0.0.1:9000: ",
    "AWS_PROFILE=typo, AWS_PROFILE=typo: ",
    "AWS_PROFILE=broken, services in [broken]=missing: "
  })
  void anInvalidSettingIsNamed(String variables, String message) {
    assertThatThrownBy(() -> settings(variables).endpoint()).hasMessageStartingWith(message);
  }

  @Test
  void caBundle() {
    var inProfile = settings("AWS_PROFILE=plain");
    assertThat(inProfile.caBundle().map(bundle -> inProfile.path(bundle.value())))
        .contains(home.resolve("profile.pem"));
    assertThat(settings("AWS_PROFILE=plain AWS_CA_BUNDLE=/ca.pem").caBundle())
        .contains(new S3Settings.Setting("AWS_CA_BUNDLE", "/ca.pem"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "HTTPS_PROXY=upper:1 | upper",
        "HTTPS_PROXY=upper:1 https_proxy=http://lower:1 | lower",
        "http_proxy=plain:1 | direct",
        "https_proxy=p:1 NO_PROXY=* | direct",
        "https_proxy=p:1 no_proxy=other,.corp.test | direct",
        "https_proxy=p:1 no_proxy=S3.corp.test:9000 | direct",
        "https_proxy=p:1 no_proxy=orp.test,s3.corp.test:1 | p"
      })
  void proxy(String variables, String expected) {
    assertThat(proxyOf(variables).map(URI::getHost).orElse("direct")).isEqualTo(expected);
  }

  @Test
  void anInvalidProxyIsReportedWithoutItsPassword() {
    assertThatThrownBy(() -> proxyOf("https_proxy=socks5://user:secret@p:1"))
        .hasMessageStartingWith("https_proxy must be")
        .hasMessageNotContaining("secret");
  }

  private Optional<URI> proxyOf(String variables) {
    return new Proxies(settings(variables)).forUrl(URI.create("https://s3.corp.test:9000/b"));
  }
}
