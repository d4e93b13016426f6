package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("JV-locale")
class RequestChecksTest {
  @Test
  @Tag("P1")
  void theWordsOnTheWireDoNotDependOnTheLocale() {
    var before = Locale.getDefault();
    Locale.setDefault(Locale.of("ar", "EG"));
    try {
      assertThat(RequestChecks.messageTooLarge(2_097_160, 2_097_152))
          .isEqualTo("grpc: received message larger than max (2097160 vs. 2097152)");
    } finally {
      Locale.setDefault(before);
    }
  }
}
