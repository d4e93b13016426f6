package dev.keelson.server.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.status.StatusCode;
import io.grpc.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayErrorTest {
  @Tag("GW7")
  @ParameterizedTest
  @CsvSource({
    "CANCELLED, 499",
    "UNKNOWN, 500",
    "INVALID_ARGUMENT, 400",
    "DEADLINE_EXCEEDED, 504",
    "NOT_FOUND, 404",
    "ALREADY_EXISTS, 409",
    "PERMISSION_DENIED, 403",
    "UNAUTHENTICATED, 401",
    "RESOURCE_EXHAUSTED, 429",
    "FAILED_PRECONDITION, 400",
    "ABORTED, 409",
    "OUT_OF_RANGE, 400",
    "UNIMPLEMENTED, 501",
    "INTERNAL, 500",
    "UNAVAILABLE, 503",
    "DATA_LOSS, 500"
  })
  void errorsHaveTheStatusOfTheirCode(StatusCode code, int status) {
    var reply =
        GatewayError.of(Status.fromCodeValue(code.number()).withDescription("why \"x\"")).reply();

    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.body())
        .isEqualTo(
            "{\"error\":\"why \\\"x\\\"\",\"code\":%d,\"message\":\"why \\\"x\\\"\"}"
                .formatted(code.number()));
    assertThat(reply.headers().containsKey("WWW-Authenticate"))
        .isEqualTo(code == StatusCode.UNAUTHENTICATED);
  }
}
