package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.state.auth.AuthSession;
import io.grpc.KnownLength;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The steps around the handler of one method, for both kinds of call: size limits, parsing, the
 * gate, permissions, metrics and the audit log. Thread-safe.
 */
record RequestPipeline<Q>(
    String method,
    Right right,
    WireReader<Q> reader,
    MethodMeasures measures,
    CallAudit audit,
    CallEnvironment environment) {
  /** Between two checks for the first leader of a member that has just started. */
  private static final long LEADER_WAIT_MILLIS = 20;

  private static final Status UNREADABLE =
      status(StatusCode.INTERNAL, "grpc: error unmarshalling request");

  static Status status(StatusCode code, String message) {
    return Status.fromCodeValue(code.number()).withDescription(message);
  }

  static Status status(EtcdError error) {
    return status(error.code(), error.message());
  }

  /** Reads a message up to the size limit. */
  byte[] read(InputStream message) throws StatusException {
    int max = environment.maxMessageBytes();
    try {
      int size = message instanceof KnownLength ? message.available() : 0;
      if (size <= max) {
        // The size of a compressed message is known only after it is read.
        byte[] bytes = MessageBytes.read(message, max + 1);
        size = bytes.length;
        if (size <= max) {
          return bytes;
        }
      }
      throw status(StatusCode.RESOURCE_EXHAUSTED, RequestChecks.messageTooLarge(size, max))
          .asException();
    } catch (IOException e) {
      throw UNREADABLE.asException();
    }
  }

  /** The memory that a message will take when it is parsed. */
  long parsedBytes(byte[] message) throws StatusException {
    try {
      long objectBytes = reader.objectBytes(message);
      if (objectBytes > environment.memoryBudget().maxParsedBytes()) {
        throw status(EtcdError.REQUEST_TOO_LARGE).asException();
      }
      return message.length + objectBytes;
    } catch (IOException e) {
      throw UNREADABLE.asException();
    }
  }

  Q parse(byte[] message) throws StatusException {
    try {
      return reader.parse(message);
    } catch (IOException e) {
      throw UNREADABLE.asException();
    }
  }

  /**
   * Continues if the call passes the gate (P2), and fails it otherwise.
   *
   * @param awaitsLeader whether it waits for the first leader of a member that has just started
   */
  void passGate(
      ScopedCall<Q, ?> call, boolean allowedOnLearner, boolean awaitsLeader, Runnable then) {
    var refusal = environment.gate().refuse(call.headers, allowedOnLearner);
    if (refusal.isEmpty()) {
      call.run(then);
    } else if (refusal.get() == EtcdError.NO_LEADER
        && awaitsLeader
        && environment.streams().awaitsFirstLeader()) {
      call.resumeAfter(LEADER_WAIT_MILLIS, () -> passGate(call, allowedOnLearner, true, then));
    } else {
      call.fail(refusal.get());
    }
  }

  /**
   * Continues if the caller has the method's right, and fails the call otherwise.
   *
   * @param then gets no session if the right is checked by the handler, or where the command is
   *     applied
   */
  void authorize(ScopedCall<Q, ?> call, Consumer<Optional<AuthSession>> then) {
    switch (right) {
      case NONE, KEYS, COMMAND, ACCOUNT, PARTS -> then.accept(Optional.empty());
      case USER, ADMIN ->
          environment
              .access()
              .identify(
                  call.credentials(),
                  call::resumeAfter,
                  call::fail,
                  session -> {
                    call.identified(session.caller());
                    refusal(session)
                        .ifPresentOrElse(call::fail, () -> then.accept(Optional.of(session)));
                  });
    }
  }

  Optional<EtcdError> refusal(AuthSession session) {
    return right == Right.ADMIN ? session.adminRefusal() : session.anonymousRefusal();
  }

  /**
   * Records the end of a call.
   *
   * @param seen the code that the client sees, which is CANCELLED if it has gone
   */
  void ended(ScopedCall<Q, ?> call, Status.Code seen, Status status, Object response) {
    measures.callEnded(seen, call.startedNanos);
    audit(call, call.request, response, status);
  }

  void audit(CallScope call, Object request, Object response, Status status) {
    audit.ended(method, call::client, request, response, status);
  }

  void failed(RuntimeException cause) {
    environment.failures().callFailed(method, cause);
  }
}
