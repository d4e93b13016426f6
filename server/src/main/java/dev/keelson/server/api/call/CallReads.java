package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.state.apply.AnswerTooLargeException;
import dev.keelson.server.support.LargeValueTurn;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The store reads of one unary call: their thread, their memory, and streaming of large results.
 */
final class CallReads {
  private final UnaryCall<?, ?> call;
  private final CallEnvironment environment;
  private final CallLane lane;
  private final ClientAccount account;

  private boolean readsPoints;

  /** Set before the first read is handed to a thread. */
  private LongConsumer cost = unused -> {};

  /** The memory of the latest range read, which its response takes over. */
  private volatile @Nullable CallReadMemory reading;

  /** Confined to the connection's thread. */
  private @Nullable StreamedAnswer streamed;

  CallReads(
      UnaryCall<?, ?> call, CallEnvironment environment, CallLane lane, ClientAccount account) {
    this.call = call;
    this.environment = environment;
    this.lane = lane;
    this.account = account;
  }

  /** Whether the call reads a few keys, whose values are charged only once they are sent. */
  boolean readsPoints() {
    return readsPoints;
  }

  void chargeTo(LongConsumer bytes) {
    cost = bytes;
  }

  void charge(long bytes) {
    cost.accept(bytes);
  }

  /** The response takes over the memory of the read. */
  void releaseMemory() {
    var memory = reading;
    if (memory != null) {
      memory.close();
    }
  }

  /** The client may accept more of a streamed response. */
  void writable() {
    if (streamed != null) {
      streamed.writable();
    }
  }

  /** The call has ended. */
  void close() {
    if (streamed != null) {
      streamed.close();
    }
  }

  void read(Extent extent, Consumer<ReadView> read) {
    switch (extent) {
      case POINT -> {
        readsPoints = true;
        call.retainRequest();
        lane.read(new CallRead(view -> readPoints(view, read)));
      }
      case RANGE ->
          readRange(
              read, memory -> memory, call::fail, environment.admission().roomPatienceMillis());
      case EVERYTHING, COPY -> readBounded(extent, read, memory -> memory, call::fail);
    }
  }

  /** An event loop must not wait for a {@link LargeValueTurn}, so a read thread takes over. */
  private void readPoints(ReadView view, Consumer<ReadView> read) {
    try {
      read.accept(new BoundedView(view, CallReads::refuseVeryLarge));
    } catch (AnswerTooLargeException e) {
      readsPoints = false;
      read(Extent.RANGE, read);
    }
  }

  private static void refuseVeryLarge(long bytes) {
    if (bytes > LargeValueTurn.VERY_LARGE_BYTES) {
      throw new AnswerTooLargeException(EtcdError.ANSWER_TOO_LARGE);
    }
  }

  void readOrStream(Extent extent, Consumer<ReadView> read, AnswerSource.Opener opener) {
    var admission = environment.admission();
    if (extent == Extent.POINT) {
      read(extent, view -> readPointsOrStream(view, read, opener));
      return;
    }

    readRange(
        read,
        memory -> memory.below(admission.streaming().thresholdBytes()),
        error -> {
          if (error == EtcdError.ANSWER_TOO_LARGE) {
            call.resume(() -> stream(opener));
          } else {
            call.fail(error);
          }
        },
        admission.roomPatienceMillis());
  }

  /** Even a few values can exceed the heap if requests may be very large. */
  private void readPointsOrStream(
      ReadView view, Consumer<ReadView> read, AnswerSource.Opener opener) {
    long[] left = {environment.admission().streaming().thresholdBytes()};
    ReadMemory limit =
        bytes -> {
          left[0] -= bytes;
          if (left[0] < 0) {
            throw new AnswerTooLargeException(EtcdError.ANSWER_TOO_LARGE);
          }
        };
    try {
      read.accept(new BoundedView(view, limit));
    } catch (AnswerTooLargeException e) {
      stream(opener);
    }
  }

  void stream(AnswerSource.Opener opener) {
    if (!call.isOver()) {
      streamed = new StreamedAnswer(opener, call.parts(), environment, lane, account, call.flow());
      streamed.start();
    }
  }

  /**
   * Reads once the answers of others leave room. To be refused costs a client more than to wait: it
   * asks for the same again.
   */
  private void readRange(
      Consumer<ReadView> read,
      Function<CallReadMemory, ReadMemory> limit,
      Consumer<EtcdError> refused,
      long patienceMillis) {
    readBounded(
        Extent.RANGE,
        read,
        limit,
        error -> {
          if (error == EtcdError.REQUEST_TOO_MANY_REQUESTS && patienceMillis > 0) {
            long wait = Admission.ROOM_LOOK_MILLIS;
            call.resumeAfter(wait, () -> readRange(read, limit, refused, patienceMillis - wait));
          } else {
            refused.accept(error);
          }
        });
  }

  /** The answer is in the connection's buffers, and counted there, when the read returns. */
  private void readBounded(
      Extent extent,
      Consumer<ReadView> read,
      Function<CallReadMemory, ReadMemory> limit,
      Consumer<EtcdError> refused) {
    var bounded =
        new CallRead(
            view -> {
              try (var memory = account.readMemory()) {
                reading = memory;
                read.accept(new BoundedView(view, limit.apply(memory)));
              } catch (AnswerTooLargeException e) {
                refused.accept(e.error());
              }
            });
    call.retainRequest();
    // A range may turn out to be small, and then needs no share of the memory for responses.
    boolean mayTry = (extent == Extent.RANGE && reading == null) || call.hasAnswerMemory();
    if (!mayTry || !environment.readPool().offer(extent, call, bounded)) {
      call.releaseRequest();
      refused.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  /** A read of this call; one whose client has gone costs nothing more. */
  private final class CallRead implements ViewRead {
    private final Consumer<ReadView> read;

    CallRead(Consumer<ReadView> read) {
      this.read = read;
    }

    @Override
    public void run(ReadView view) {
      if (!call.isCancelled()) {
        read.accept(view);
      }
      call.releaseRequest(); // after an exception, failed() does
    }

    @Override
    public void scanned(long bytes) {
      charge(bytes);
    }

    @Override
    public void failed(RuntimeException cause) {
      call.releaseRequest();
      call.failUnexpectedly(cause);
    }
  }
}
