package dev.keelson.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.NameResolver.ResolutionResult;
import io.grpc.Status;
import io.grpc.StatusOr;
import org.junit.jupiter.api.Test;

/** The code for other gRPC versions. {@code outside-projects.sh --all} runs the real ones. */
class GrpcVersionsTest {
  @Test
  void linkageErrorInCallNamesTheJarsAndTheRemedy() {
    var panic = Status.INTERNAL.withDescription("Panic!").withCause(new NoSuchMethodError("x"));

    assertThat(Failures.of(panic, CallKind.LINEARIZABLE_READ, false))
        .hasMessageContainingAll("grpc-netty-1.", "grpc-core-1.", "keelson-client-shaded");
  }

  @Test
  void failedLookupIsPassedOn() {
    var failed =
        ResolutionResult.newBuilder()
            .setAddressesOrError(StatusOr.fromStatus(Status.UNAVAILABLE))
            .build();

    assertThat(new RotatedAddresses(1).rotated(failed)).isSameAs(failed);
  }
}
