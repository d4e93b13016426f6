package dev.keelson.server.api.call;

import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.storage.mvcc.ReadView;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The scope of a unary call. Thread-safe. */
public interface CallContext extends CallScope, Flow.Source {
  /** How much a read may look at. */
  enum Extent {
    /** A few keys by name: read on the connection's thread if they are cached. */
    POINT,
    /** Anything else: read on a thread for long reads. */
    RANGE,
    /** All that is stored: one such read at a time. */
    EVERYTHING,
    /**
     * All that is stored, as fast as the client takes it: a few at a time, each on a thread of its
     * own, which may wait.
     */
    COPY
  }

  /** As {@link #onOutcome}, but a failure becomes the response. */
  default <T> Completion<T> then(Answer<?> answer, Consumer<T> next) {
    return onOutcome(
        outcome -> {
          switch (outcome) {
            case Outcome.Success<T>(var value) -> next.accept(value);
            case Outcome.Failure<T>(var error) -> answer.fail(error);
          }
        });
  }

  /**
   * Runs a cleanup on the connection's thread when the call ends, or now if it has ended. A handler
   * that may wait indefinitely calls this once, on that thread.
   */
  void whenOver(Runnable work);

  /**
   * The same call, for work that must be done even if the client has gone. Work that waits in
   * {@link #resumeAfter} is still dropped, because nothing else could end its retries.
   */
  CallContext detached();

  /** As {@link #detached}, but a command that is not proposed yet is dropped with the call. */
  CallContext detachedOnceProposed();

  /**
   * Reads the newest state on a suitable thread, and waits for memory if necessary. The call fails
   * with "too many requests" if that takes too long.
   *
   * @param read uses the view only until it returns. An exception from the view may interrupt it,
   *     and it then runs again.
   */
  void read(Extent extent, Consumer<ReadView> read);

  /** As {@link #read}, but a response above the streaming threshold is streamed instead. */
  void readOrStream(Extent extent, Consumer<ReadView> read, AnswerSource.Opener streamed);

  /** Reads a range that is the response of this call, and sends it in parts if it is large. */
  void stream(AnswerSource.Opener opener);

  /**
   * Builds a response on another thread. The call fails with "too many requests" if there is no
   * memory for it, or if the executor rejects the work.
   */
  void respondOn(Executor thread, Runnable work);

  /** Whether another large response may be built now. */
  boolean hasResponseMemory();

  /** As {@link #hasResponseMemory}, for the previous value that a put returns. */
  boolean hasResultMemory();

  /**
   * Starts a write that returns stored values once there is memory for them, or fails the call.
   * After the write, its response can be neither delayed nor refused.
   */
  void proposeWithResult(Runnable write);

  /** The caller's token was verified, which {@link #client} therefore need not repeat. */
  void identified(Caller caller);
}
