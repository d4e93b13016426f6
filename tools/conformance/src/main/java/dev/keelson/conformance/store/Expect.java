package dev.keelson.conformance.store;

import dev.keelson.api.status.EtcdError;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;

/** Expectations on answers. */
public final class Expect {
  private Expect() {}

  public static void equal(Object expected, Object actual, String what) {
    if (!Objects.equals(expected, actual)) {
      throw new CaseFailure(what + ": expected " + expected + ", got " + actual);
    }
  }

  /** Expects equal numbers; an overload, because a boxed int never equals a boxed long. */
  public static void equal(long expected, long actual, String what) {
    if (expected != actual) {
      throw new CaseFailure(what + ": expected " + expected + ", got " + actual);
    }
  }

  public static void isTrue(boolean condition, String what) {
    if (!condition) {
      throw new CaseFailure("expected to be true: " + what);
    }
  }

  public static void isFalse(boolean condition, String what) {
    if (condition) {
      throw new CaseFailure("expected to be false: " + what);
    }
  }

  /** Expects a call to fail with exactly this code and text. */
  public static void error(EtcdError expected, Runnable call) {
    errorText(Status.fromCodeValue(expected.code().number()).getCode(), expected.message(), call);
  }

  /** Checks a failure that was already caught. */
  public static void error(EtcdError expected, StatusRuntimeException failure) {
    error(
        expected,
        () -> {
          throw failure;
        });
  }

  /** Expects a call to fail with a code that the text is otherwise not sent with. */
  public static void errorText(Status.Code code, String text, Runnable call) {
    Status status = failure(text, call);
    if (status.getCode() != code || !text.equals(status.getDescription())) {
      throw new CaseFailure(
          "expected %s \"%s\", got %s \"%s\""
              .formatted(code, text, status.getCode(), status.getDescription()));
    }
  }

  /**
   * Expects the caller's deadline to end the call, whether the client or the server notices first.
   */
  public static void deadlineExceeded(Runnable call) {
    Status status = failure("DEADLINE_EXCEEDED", call);
    boolean server = EtcdError.DEADLINE_EXCEEDED.message().equals(status.getDescription());
    if (status.getCode() != Status.Code.DEADLINE_EXCEEDED && !server) {
      throw new CaseFailure("expected the deadline to end the call, got " + status);
    }
  }

  /** Expects a call to fail with this code, and a text with this prefix. */
  public static void errorPrefix(Status.Code code, String prefix, Runnable call) {
    Status status = failure(prefix, call);
    String text = Objects.requireNonNullElse(status.getDescription(), "");
    if (status.getCode() != code || !text.startsWith(prefix)) {
      throw new CaseFailure(
          "expected " + code + " \"" + prefix + "...\", got " + status.getCode() + " " + text);
    }
  }

  private static Status failure(String wanted, Runnable call) {
    try {
      call.run();
    } catch (StatusRuntimeException e) {
      boolean missing =
          e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
              && !wanted.equals(e.getStatus().getDescription());
      if (missing) {
        // The server lacks the whole call: that says nothing about the expected error.
        throw e;
      }
      return e.getStatus();
    }
    throw new CaseFailure("expected \"" + wanted + "\", but the call succeeded");
  }
}
