package dev.keelson.client;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import io.grpc.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps the status of a call to the subclasses of {@link KeelsonException}. */
final class Failures {
  private static final String TOO_LARGE = "grpc: received message larger than max";

  private static final String OVER_CLIENT_QUOTA = "etcdserver: too many requests: the quota";
  private static final String OVER_QUOTA = "etcdserver: prefix quota exceeded";

  /** The beginnings of refusals that have the code RESOURCE_EXHAUSTED and change nothing. */
  private static final List<String> EXHAUSTED_REFUSALS =
      List.of(
          TOO_LARGE,
          "request headers exceed the limit",
          "not enough disk space to defragment",
          "too many defragmentation requests");

  private static final int MAX_CAUSES = 16;

  private Failures() {}

  /**
   * The exception for a call's status.
   *
   * @param sent whether any of it may have left this process
   */
  static KeelsonException of(Status status, CallKind kind, boolean sent) {
    KeelsonException failure = classify(status, kind, sent);
    if (status.getCause() != null) {
      failure.initCause(status.getCause());
    }
    return failure;
  }

  private static KeelsonException classify(Status status, CallKind kind, boolean sent) {
    String message = text(status);
    StatusCode code = codeOf(status);
    // The quota of a client is no fault of the member, so that call is not repeated elsewhere.
    if (isOverload(status) || message.startsWith(OVER_CLIENT_QUOTA)) {
      return new OverloadedException(code, message);
    }
    // Refused before anything was proposed, though with code UNKNOWN.
    if (is(status, EtcdError.NO_PASSWORD_USER) || is(status, EtcdError.VERIFY_ONLY)) {
      return new AccessDeniedException(code, message);
    }
    if (is(status, EtcdError.PASSWORD_TOO_LONG)
        || is(status, EtcdError.MEMBER_NOT_ENOUGH_STARTED)) {
      return new InvalidRequestException(code, message);
    }
    return switch (status.getCode()) {
      case INVALID_ARGUMENT ->
          isAccess(message)
              ? new AccessDeniedException(code, message)
              : new InvalidRequestException(code, message);
      case FAILED_PRECONDITION, ALREADY_EXISTS -> new InvalidRequestException(code, message);
      case OUT_OF_RANGE ->
          is(status, EtcdError.COMPACTED)
              ? new CompactedException(0, message)
              : new InvalidRequestException(code, message);
      case PERMISSION_DENIED, UNAUTHENTICATED -> new AccessDeniedException(code, message);
      case NOT_FOUND -> new NotFoundException(code, message);
      case UNIMPLEMENTED -> new UnsupportedException(code, message);
      case RESOURCE_EXHAUSTED -> exhausted(status, kind, sent);
      default -> unknownOutcome(status, kind, sent);
    };
  }

  /**
   * Replaces the status of a call whose response exhausted this process's memory. gRPC reports that
   * like a broken connection, which would be retried until the deadline.
   */
  static Status explainOutOfMemory(Status status) {
    Throwable cause = status.getCause();
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
      if (cause instanceof OutOfMemoryError) {
        return Status.RESOURCE_EXHAUSTED
            .withDescription(
                "the response does not fit into this client's heap of %d MiB: ask for fewer keys"
                    .formatted(Runtime.getRuntime().maxMemory() >> 20))
            .withCause(cause);
      }
      cause = cause.getCause();
    }
    return status;
  }

  /**
   * Replaces gRPC's description of a local timeout, which does not name the endpoint. The last
   * attempt of a call may have almost no time, so the previous failure is often the real cause.
   */
  static Status explainTimeout(
      Status status, String endpoint, boolean sent, @Nullable KeelsonException previous) {
    if (status.getCode() != Status.Code.DEADLINE_EXCEEDED
        || !text(status).contains("CallOptions")) {
      return status;
    }
    String text =
        (sent ? "timed out waiting for a response from " : "timed out connecting to ") + endpoint;
    if (previous != null && previous.code() != StatusCode.DEADLINE_EXCEEDED) {
      text += "; the previous attempt failed: " + previous.getMessage();
    }
    return status.withDescription(text);
  }

  private static KeelsonException exhausted(Status status, CallKind kind, boolean sent) {
    String message = text(status);
    if (is(status, EtcdError.NO_SPACE)) {
      // Q6: the write may have been applied
      return new SpaceExceededException(codeOf(status), message);
    }
    if (message.startsWith(OVER_QUOTA)) {
      return new QuotaExceededException(codeOf(status), message);
    }
    boolean askedForTooMuch = kind.isRead() && is(status, EtcdError.ANSWER_TOO_LARGE);
    return askedForTooMuch || EXHAUSTED_REFUSALS.stream().anyMatch(message::startsWith)
        ? new InvalidRequestException(codeOf(status), message)
        : unknownOutcome(status, kind, sent);
  }

  private static KeelsonException unknownOutcome(Status status, CallKind kind, boolean sent) {
    String message = text(status);
    return kind.isRead() || !sent || isRefusal(status)
        ? new UnavailableException(codeOf(status), message)
        : new IndefiniteException(codeOf(status), message);
  }

  /**
   * Whether the cluster refused a change because of its present state. etcd 3.4 sends the last two
   * errors as UNAVAILABLE. With UNKNOWN, they come from one of the several steps of a lock.
   */
  private static boolean isRefusal(Status status) {
    return status.getCode() != Status.Code.UNKNOWN
        && (is(status, EtcdError.UNHEALTHY)
            || is(status, EtcdError.NOT_SUPPORTED_FOR_LEARNER)
            || is(status, EtcdError.NOT_CAPABLE));
  }

  static boolean is(Status status, EtcdError error) {
    return error.message().equals(status.getDescription());
  }

  /**
   * Whether the server refused for overload, before anything was proposed; etcd sends this text
   * with code UNKNOWN.
   */
  static boolean isOverload(Status status) {
    return is(status, EtcdError.REQUEST_TOO_MANY_REQUESTS) || is(status, EtcdError.BUSY);
  }

  /** Whether a new token may help: the present one is invalid, or there was none. */
  static boolean wantsToken(Status status) {
    return is(status, EtcdError.INVALID_AUTH_TOKEN)
        || is(status, EtcdError.AUTH_OLD_REVISION)
        || is(status, EtcdError.USER_EMPTY);
  }

  private static boolean isAccess(String message) {
    return message.equals(EtcdError.AUTH_FAILED.message())
        || message.equals(EtcdError.USER_EMPTY.message())
        || message.equals(EtcdError.AUTH_OLD_REVISION.message());
  }

  private static StatusCode codeOf(Status status) {
    return StatusCode.valueOf(status.getCode().name());
  }

  private static String text(Status status) {
    String description = status.getDescription();
    String text = description == null ? status.getCode().name() : description;
    Throwable cause = status.getCause();
    if (cause instanceof LinkageError) {
      return LibraryCheck.conflict(); // gRPC says only "Panic! This is a bug!"
    }
    return cause == null || cause.getMessage() == null ? text : text + ": " + cause.getMessage();
  }

  /** Whether a retry may succeed soon. An alarm lasts until an operator disarms it. */
  static boolean isTemporary(@Nullable Throwable failure) {
    if (failure instanceof IndefiniteException indefinite) {
      return !(failure instanceof SpaceExceededException)
          && indefinite.code() != StatusCode.DATA_LOSS;
    }
    return failure instanceof UnavailableException || failure instanceof OverloadedException;
  }
}
