package dev.keelson.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.cluster.NotReadyReason;
import org.junit.jupiter.api.Test;

class HealthEndpointTest {
  @Test
  void aMemberNameInAReasonCannotChangeTheHealthField() {
    assertThat(
            HealthEndpoint.unhealthy(NotReadyReason.Code.UNKNOWN.with("m\\\",\"health\":\"true\n"))
                .strip())
        .isEqualTo(
            "{\"health\":\"false\",\"reason\":\"WAITS FOR m\\\\\\\",\\\"health\\\":\\\"true"
                + " \",\"code\":\"unknown\"}");
  }
}
