package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.storage.mvcc.ReadView;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The scope of a streaming call. Except for its reads, the methods declared here are for the
 * connection's thread, and do nothing after the call has ended.
 */
public interface StreamSink<R> extends CallScope {
  /** Whether the client keeps up. Responses that are sent regardless are buffered. */
  boolean isWritable();

  void send(R message);

  /** Asks for this many more requests. The handler has finished with as many earlier ones. */
  void requestMore(int count);

  /** Reports one of several requests to the audit log, with the reason if it was refused. */
  void audit(Object request, Optional<EtcdError> refusal);

  /** Ends the call successfully. */
  void complete();

  void fail(StatusCode code, String message);

  default void fail(EtcdError error) {
    fail(error.code(), error.message());
  }

  /**
   * Reads a small result from the newest state, and passes it to the connection's thread.
   *
   * @param read uses the view only until it returns
   */
  <T> void read(
      Extent extent, Function<ReadView, T> read, Consumer<T> then, Consumer<EtcdError> failed);

  /**
   * As {@link #read}, for a result that may be large. It waits for memory, and stays charged until
   * it is passed on or dropped. Only a stream that {@linkplain StreamReceiver#followsChanges
   * follows changes} waits without a deadline.
   */
  <T> void readResponse(ResponseRead<T> read, Consumer<T> then, Consumer<EtcdError> failed);
}
