package dev.keelson.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.ClosedChannelException;
import java.time.Instant;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class EngineChoiceTest {
  private static final String HOST = "10.0.0.1";

  private Instant now = Instant.EPOCH;

  @Test
  void probeFromTheSameAddressNeitherEndsNorExtendsTheTrial() {
    var choice = new EngineChoice(() -> now);
    choice.failed(HOST, false, new SSLHandshakeException("PEER_DID_NOT_RETURN_A_CERTIFICATE"));

    now = now.plusSeconds(1);
    choice.failed(HOST, true, new ClosedChannelException());
    assertThat(choice.usesJdk(HOST)).isTrue();

    now = Instant.EPOCH.plus(EngineChoice.TRIAL);
    assertThat(choice.usesJdk(HOST)).isFalse();
  }
}
