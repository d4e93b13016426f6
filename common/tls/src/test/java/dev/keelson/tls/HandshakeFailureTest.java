package dev.keelson.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.CertificateException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HandshakeFailureTest {
  @Test
  void aStrangersNameCannotBeginALineOfTheLog() {
    var quoting = new CertificateException("CN=x\n2026-01-01T00:00:00Z ERROR \"" + "y".repeat(999));

    assertThat(HandshakeFailure.reason(new SSLHandshakeException("refused").initCause(quoting)))
        .startsWith("CN=x?2026-01-01T00:00:00Z ERROR ?yy")
        .hasSize(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "error:100000c0:SSL routines:OPENSSL_internal:PEER_DID_NOT_RETURN_A_CERTIFICATE",
        "Empty client certificate chain"
      })
  void aMissingCertificateIsCalledThat(String message) {
    assertThat(HandshakeFailure.reason(new SSLHandshakeException(message)))
        .isEqualTo("the remote side presented no certificate");
  }
}
