package dev.keelson.server.api.call;

import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.ReadView;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A call under way, as its handler sees it. Thread-safe. */
public interface CallContext extends Flow.Source {
  /** How much a read may look at. */
  enum Extent {
    /** A few keys by name: read at once, on the connection's thread. */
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

  /** The client waits no longer: cancelled, past its deadline, or the connection is gone. */
  boolean isCancelled();

  /**
   * Goes on with the call on its connection's thread; for callers on threads that others need. Does
   * nothing for a cancelled call.
   */
  void resume(Runnable work);

  /**
   * Waits for a value, such as the result of a command: the call goes on with it on its
   * connection's thread, or answers why there is none.
   */
  default <T> Completion<T> then(Answer<?> answer, Consumer<T> next) {
    return onOutcome(
        outcome -> {
          switch (outcome) {
            case Outcome.Success<T>(var value) -> next.accept(value);
            case Outcome.Failure<T>(var error) -> answer.fail(error);
          }
        });
  }

  /** As {@link #then}, for a call that deals with failures itself. */
  default <T> Completion<T> onOutcome(Consumer<Outcome<T>> next) {
    retainRequest();
    return new CallCompletion<>(this, next);
  }

  /** A queue refers to the request: its memory stays charged even if the call ends. */
  default void retainRequest() {}

  /**
   * Charges the result of a write, which waits for the connection's thread. False if there is no
   * memory for it: the call has then ended with an error.
   */
  default boolean holdResult(long bytes) {
    return true;
  }

  /** Ends one {@link #retainRequest}. */
  default void releaseRequest() {}

  /** As {@link #resume}, some time later. */
  void resumeAfter(long millis, Runnable work);

  /**
   * From now on, reports what the call's reads cost: the bytes that it sends, and some more for
   * each key that it scans.
   */
  default void chargeReadsTo(LongConsumer bytes) {}

  /**
   * Runs once the call has ended, however it did, on its connection's thread; at once if it has.
   * For a handler that waits indefinitely and must take something back. Called on that thread, at
   * most once.
   */
  void whenOver(Runnable work);

  /**
   * The same call for work that must be done even if its client has gone meanwhile. What waits with
   * {@link #resumeAfter} is given up all the same: nothing else could end it.
   */
  CallContext detached();

  /**
   * As {@link #detached}, for a command whose result must be seen. If the client has gone before
   * the command is proposed, the command is dropped.
   */
  default CallContext detachedOnceProposed() {
    return detached();
  }

  /**
   * Reads the newest state, on a thread that fits. Does nothing for a cancelled call; where reads
   * have piled up, ends it with "too many requests".
   *
   * @param read uses the view only until it returns. For a point or a range, it may be interrupted
   *     by an exception from the view and run again.
   */
  void read(Extent extent, Consumer<ReadView> read);

  /**
   * As {@link #read}, for a read whose result is the response of this call. If the read needs more
   * memory than the streaming threshold, it is abandoned and the response is streamed instead.
   */
  default void readOrStream(Extent extent, Consumer<ReadView> read, AnswerSource.Opener streamed) {
    read(extent, read);
  }

  /**
   * Reads a range whose result is the response of this call, and sends it in parts if it is large.
   *
   * @param whole is used instead by a call that has no connection
   */
  default void stream(AnswerSource.Opener opener, Consumer<ReadView> whole) {
    read(Extent.RANGE, whole);
  }

  /**
   * Whether another large answer may be made: false while clients have not taken those they have.
   */
  boolean hasAnswerMemory();

  /** As {@link #hasAnswerMemory}, for the previous value that a put returns. */
  default boolean hasResultMemory() {
    return hasAnswerMemory();
  }

  /**
   * Starts a write that returns stored values once there is memory for them, or fails the call.
   * After the write, its response can be neither delayed nor refused.
   */
  default void reserveResult(Runnable write) {
    write.run();
  }

  /** What the client is known by; the same for all that is done for its call. */
  Credentials credentials();

  /** The origin of the call. Costs a field read while authentication is off. */
  default Client client() {
    return Client.LOCAL;
  }

  @Override
  default Flow flow() {
    return Flow.NONE;
  }

  /** The caller's token was verified, which {@link #client} therefore need not repeat. */
  default void identified(Caller caller) {}
}
