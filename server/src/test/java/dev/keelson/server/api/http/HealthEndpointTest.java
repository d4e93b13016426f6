package dev.keelson.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HealthEndpointTest {
  @Test
  void aMemberNameInAReasonCannotChangeTheHealthField() {
    assertThat(HealthEndpoint.unhealthy("m\\\",\"health\":\"true\n").strip())
        .isEqualTo("{\"health\":\"false\",\"reason\":\"m\\\\\\\",\\\"health\\\":\\\"true \"}");
  }
}
