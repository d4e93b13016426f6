package dev.keelson.api.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.HttpConnectProxiedSocketAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The choice of the proxy. No test here resolves a name or opens a connection. */
class HttpsProxyTest {
  private static HttpConnectProxiedSocketAddress route(Map<String, String> environment, String host)
      throws IOException {
    var target = InetSocketAddress.createUnresolved(host, 4000);
    return Objects.requireNonNull(HttpsProxy.of(environment).proxyFor(target));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                      | member.test      | true
          ''                      | localhost        | false
          ''                      | 127.8.0.1        | false
          ''                      | ::1              | false
          ''                      | 0.0.0.0          | false
          *                       | 192.0.2.1        | false
          a.test, MEMBER.test     | Member.test      | false
          member.test             | a.member.test    | false
          member.test             | nomember.test    | true
          .member.test            | member.test      | true
          .member.test            | a.member.test    | false
          *.member.test           | a.member.test    | false
          member.test:4000        | member.test      | false
          member.test:4001        | member.test      | true
          192.0.2.1               | 192.0.2.1        | false
          192.0.2.1:4001          | 192.0.2.1        | true
          2.1                     | 192.0.2.1        | true
          192.0.2.0/25            | 192.0.2.127      | false
          192.0.2.0/25            | 192.0.2.128      | true
          192.0.2.0/24            | member.test      | true
          ::/0                    | 192.0.2.1        | true
          2001:db8::/32           | 2001:db8::1      | false
          2001:db8:0::1           | 2001:db8::1      | false
          [2001:db8::1]:4000      | 2001:db8::1      | false
          fe80::/10               | fe80::1%v0       | false
          test                    | fe80::1%v0.test  | true
          ,:4000,[,/,192.0.2.1/33 | 192.0.2.1        | true
          """)
  void followsGosRulesForNoProxy(String list, String host, boolean proxied) {
    var proxy = HttpsProxy.of(Map.of("https_proxy", "127.0.0.1:1", "no_proxy", list));

    assertThat(proxy.appliesTo(host, 4000)).isEqualTo(proxied);
  }

  @Test
  void upperCaseTakesPrecedenceUnlessItIsEmpty() throws IOException {
    var both = Map.of("HTTPS_PROXY", "127.0.0.1:1", "https_proxy", "127.0.0.1:2");
    var empty = Map.of("HTTPS_PROXY", "", "https_proxy", "https://[::1]:2/");

    assertThat(route(both, "member.test").getProxyAddress()).hasToString("/127.0.0.1:1");
    assertThat(route(empty, "member.test").getProxyAddress()).hasToString("/[0:0:0:0:0:0:0:1]:2");
    assertThat(HttpsProxy.of(Map.of("HTTP_PROXY", "127.0.0.1:1")).appliesTo("member.test", 4000))
        .isFalse();
  }

  @Test
  void decodesTheCredentials() throws IOException {
    var route = route(Map.of("HTTPS_PROXY", "http://a%40b:p+:@%2F@127.0.0.1:1"), "member.test");

    assertThat(route.getUsername()).isEqualTo("a@b");
    assertThat(route.getPassword()).isEqualTo("p+:@/");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "socks5://127.0.0.1:1",
        "https://u:secret@127.0.0.1:1",
        "http://u:secret%@127.0.0.1:1",
        "http://u:1/secret@127.0.0.1:1",
        "http://u:secret@127.0.0.1:65536"
      })
  void invalidUrlIsReportedWithoutItsPassword(String url) {
    assertThatThrownBy(() -> route(Map.of("HTTPS_PROXY", url), "member.test"))
        .hasMessage("HTTPS_PROXY must be http://[USER:PASSWORD@]HOST[:PORT]");
  }

  @Test
  void hostCannotAddLinesToTheRequest() {
    assertThatThrownBy(() -> route(Map.of("HTTPS_PROXY", "127.0.0.1:1"), "a.test\r\nX: y"))
        .hasMessage("invalid host name");
  }
}
