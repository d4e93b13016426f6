package dev.keelson.server.api.call;

import dev.keelson.server.state.auth.Client;
import io.grpc.Status;
import java.util.function.Supplier;

/** Is told how each call has ended. Thread-safe; never blocks. */
@FunctionalInterface
public interface CallAudit {
  CallAudit NONE = (unused, ignored, unused2, unused3, unused4) -> {};

  /** Stands for a request that was not read, or a response that was not sent. */
  Object NO_MESSAGE = "";

  /**
   * Reports the end of a call, or of one request within a stream.
   *
   * @param method such as {@code etcdserverpb.KV/Put}
   */
  void ended(
      String method, Supplier<Client> client, Object request, Object response, Status status);

  /** A transport's side of a call, which can end the call without its handler. */
  interface Interruptible {
    /** Why the transport has ended the call; {@code CANCELLED} if the client has. */
    Status interruption();

    /** The same for any call. */
    static Status of(Object call) {
      return call instanceof Interruptible known ? known.interruption() : Status.CANCELLED;
    }
  }
}
