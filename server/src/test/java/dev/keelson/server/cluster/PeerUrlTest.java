package dev.keelson.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerUrlTest {
  @Test
  void hostAndPortAreTaken() {
    assertThat(PeerUrl.parse("http://10.0.0.1:2380"))
        .contains(new PeerUrl(false, "10.0.0.1", 2380));
    assertThat(PeerUrl.parse("HTTP://node-1.example:1"))
        .contains(new PeerUrl(false, "node-1.example", 1));
    assertThat(PeerUrl.parse("http://[::1]:2380")).contains(new PeerUrl(false, "::1", 2380));
    assertThat(PeerUrl.parse("http://kv_1:2380")).contains(new PeerUrl(false, "kv_1", 2380));
    assertThat(PeerUrl.parse("https://kv_1:2380")).contains(new PeerUrl(true, "kv_1", 2380));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "10.0.0.1:2380",
        "httpss://10.0.0.1:2380",
        "unixs://",
        "http://10.0.0.1",
        "http://:2380",
        "http://10.0.0.1:65536",
        "http://a b:2380"
      })
  void anythingElseIsRefused(String text) {
    assertThat(PeerUrl.parse(text)).isEmpty();
    assertThat(PeerUrls.parse(List.of("http://a:1", text)))
        .as("what no member can dial is never put into the member list")
        .isEmpty();
  }
}
