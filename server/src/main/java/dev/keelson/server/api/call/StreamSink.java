package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.ReadView;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Where the answers of one streaming call go. All methods but {@link #execute} are for the
 * connection's thread only; once the call is over they do nothing.
 */
public interface StreamSink<R> {
  /** The client has room for more. Past it the handler stops sending: what it sends is kept. */
  boolean isWritable();

  void send(R message);

  /**
   * Charges the memory that the handler keeps for this call to the client memory budget, until the
   * call is over. Thread-safe.
   *
   * @param bytes the total, not a difference
   */
  default void hold(long bytes) {}

  /** As {@link #hold}, for responses that wait to be sent; they count in the share of responses. */
  default void holdResponses(long bytes) {}

  /** A queue refers to the call, whose memory stays charged even if it ends. Thread-safe. */
  default void retain() {}

  /** Ends one {@link #retain}. Thread-safe. */
  default void release() {}

  /** Whether another large response may be built now. */
  default boolean hasResponseMemory() {
    return true;
  }

  /** Lets so many more messages come; as many earlier ones are no longer held. */
  void requestMore(int count);

  /** Reports one of several requests to the audit log, with the reason if it was refused. */
  default void audit(Object request, Optional<EtcdError> refusal) {}

  /** Ends the call well. */
  void complete();

  /** Ends the call with an error that has no name of its own. */
  void fail(StatusCode code, String message);

  default void fail(EtcdError error) {
    fail(error.code(), error.message());
  }

  /**
   * Goes on with the call on its connection's thread, at once if that is the caller's; does nothing
   * once the call is over. Thread-safe.
   */
  void execute(Runnable work);

  /** As {@link #execute}, some time later. Thread-safe. */
  void executeAfter(long millis, Runnable work);

  /**
   * Reads the newest state on a thread that fits, then goes on with the call on its connection's
   * thread. Thread-safe.
   *
   * @param read uses the view only until it returns
   * @param failed is told why nothing was read
   */
  <T> void read(
      Extent extent, Function<ReadView, T> read, Consumer<T> then, Consumer<EtcdError> failed);

  /** As above, on a thread for long reads. */
  default <T> void read(Function<ReadView, T> read, Consumer<T> then, Consumer<EtcdError> failed) {
    read(Extent.RANGE, read, then, failed);
  }

  /** See {@link CallContext#chargeReadsTo}. */
  default void chargeReadsTo(LongConsumer bytes) {}

  /** What the client is known by. */
  Credentials credentials();

  /** The origin of the call. Thread-safe. */
  default Client client() {
    return Client.LOCAL;
  }
}
