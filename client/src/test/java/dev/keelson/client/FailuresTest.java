package dev.keelson.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import io.grpc.Status;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The exceptions for errors: whether a failed change may have taken effect (ER-class). */
class FailuresTest {
  /**
   * Errors after which a change may have taken effect: NO_SPACE because of Q6, and an answer that
   * is too large.
   */
  private static final Set<EtcdError> INDEFINITE =
      Set.of(
          EtcdError.NO_SPACE,
          EtcdError.ANSWER_TOO_LARGE,
          EtcdError.APPLIED_ANSWER_TOO_LARGE,
          EtcdError.WATCH_CANCELED,
          EtcdError.NO_LEADER,
          EtcdError.LEADER_CHANGED,
          EtcdError.STOPPED,
          EtcdError.TIMEOUT,
          EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL,
          EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST,
          EtcdError.TIMEOUT_WAIT_APPLIED_INDEX,
          EtcdError.CORRUPT,
          EtcdError.CANCELED,
          EtcdError.DEADLINE_EXCEEDED,
          EtcdError.MEMBER_CORRUPT,
          EtcdError.PHYSICAL_COMPACTION_FAILED,
          EtcdError.INTERNAL_ERROR);

  private static Status status(EtcdError error) {
    return Status.fromCodeValue(error.code().number()).withDescription(error.message());
  }

  @ParameterizedTest
  @EnumSource(EtcdError.class)
  void aChangeThatFailedIsOfTheClassThatTheErrorSays(EtcdError error) {
    KeelsonException failure = Failures.of(status(error), CallKind.WRITE, true);

    if (INDEFINITE.contains(error)) {
      assertThat(failure).isInstanceOf(IndefiniteException.class);
    } else {
      assertThat(failure).isInstanceOf(DefiniteException.class);
    }
    assertThat(failure.code()).isEqualTo(error.code());
    assertThat(failure).hasMessage(error.message());
  }

  @ParameterizedTest
  @EnumSource(EtcdError.class)
  void aReadThatFailedChangedNothing(EtcdError error) {
    KeelsonException failure = Failures.of(status(error), CallKind.LINEARIZABLE_READ, true);

    if (error != EtcdError.NO_SPACE) {
      assertThat(failure).isInstanceOf(DefiniteException.class);
    }
  }

  @Test
  void whatWasNeverSentIsDefinite() {
    Status gone = Status.UNAVAILABLE.withDescription("connection refused");

    assertThat(Failures.of(gone, CallKind.WRITE, false)).isInstanceOf(UnavailableException.class);
    assertThat(Failures.of(gone, CallKind.WRITE, true)).isInstanceOf(IndefiniteException.class);
  }

  @Test
  void aStatusThatNobodyKnowsIsIndefiniteForAChange() {
    Status unknown = Status.UNKNOWN.withDescription("context deadline exceeded");
    Status exhausted = Status.RESOURCE_EXHAUSTED.withDescription("something");

    assertThat(Failures.of(unknown, CallKind.WRITE, true)).isInstanceOf(IndefiniteException.class);
    assertThat(Failures.of(exhausted, CallKind.WRITE, true))
        .isInstanceOf(IndefiniteException.class);
  }

  @Test
  void anOverloadedServerRefusedBeforeItDidAnythingWhateverTheCode() {
    Status asEtcdSendsIt = Status.UNKNOWN.withDescription("etcdserver: too many requests");

    assertThat(Failures.of(asEtcdSendsIt, CallKind.WRITE, true))
        .isInstanceOf(OverloadedException.class);
  }

  @Test
  void responseThatExhaustsTheHeapIsNotMistakenForABrokenConnection() {
    var cause = new IllegalStateException(new OutOfMemoryError("Java heap space"));

    Status status = Failures.explainOutOfMemory(Status.CANCELLED.withCause(cause));

    assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(Failures.of(status, CallKind.WRITE, true))
        .isInstanceOf(IndefiniteException.class)
        .hasMessageContaining("does not fit into this client's heap");
    assertThat(Failures.explainOutOfMemory(Status.CANCELLED)).isSameAs(Status.CANCELLED);
  }

  @Test
  void aTimeoutOfTheLastAttemptKeepsThePreviousCause() {
    Status late =
        Status.DEADLINE_EXCEEDED.withDescription("CallOptions deadline exceeded after 0s");
    var refused = new UnavailableException(StatusCode.UNAVAILABLE, "Connection refused");

    assertThat(Failures.explainTimeout(late, "m1:2379", false, refused).getDescription())
        .isEqualTo(
            "timed out connecting to m1:2379; the previous attempt failed: Connection refused");
  }

  /** The status codes of these refusals are also used for unknown outcomes. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UNKNOWN | etcdserver: re-configuration failed due to not enough started members
          UNAVAILABLE | etcdserver: unhealthy cluster
          UNAVAILABLE | etcdserver: rpc not supported for learner
          UNAVAILABLE | etcdserver: not capable
          RESOURCE_EXHAUSTED | request headers exceed the limit of 65536 bytes
          RESOURCE_EXHAUSTED | not enough disk space to defragment: 1 MiB are free
          """)
  void refusalIsDefiniteWhateverItsCode(Status.Code code, String message) {
    assertThat(Failures.of(code.toStatus().withDescription(message), CallKind.WRITE, true))
        .isInstanceOf(DefiniteException.class);
  }

  /** Lock and Campaign write more than once, and report every error as UNKNOWN. */
  @Test
  void refusedStepOfALockIsIndefinite() {
    Status step = Status.UNKNOWN.withDescription(EtcdError.UNHEALTHY.message());

    assertThat(Failures.of(step, CallKind.WRITE, true)).isInstanceOf(IndefiniteException.class);
  }
}
