package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.MemoryWaiters.Ticket;
import dev.keelson.server.state.apply.AnswerTooLargeException;
import dev.keelson.server.support.LargeValueTurn;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The store reads of one unary call: their thread, their memory, and streaming of large results.
 */
final class CallReads {
  private final UnaryCall<?, ?> call;
  private boolean readsPoints;

  /** The memory of the latest range read, which its response takes over. */
  private volatile @Nullable CallReadMemory reading;

  /** Confined to the connection's thread. */
  private @Nullable StreamedResponse streamed;

  CallReads(UnaryCall<?, ?> call) {
    this.call = call;
  }

  /** Whether the call reads a few keys, whose values are charged only once they are sent. */
  boolean readsPoints() {
    return readsPoints;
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
        call.offerRead(extent, view -> readPoints(view, read), call::failUnexpectedly);
      }
      case RANGE -> readRange(read, memory -> memory, call::fail, null);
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
    var memoryBudget = call.environment.memoryBudget();
    if (extent == Extent.POINT) {
      read(extent, view -> readPointsOrStream(view, read, opener));
      return;
    }

    readRange(
        read,
        memory -> memory.below(memoryBudget.streaming().thresholdBytes()),
        error -> {
          if (error == EtcdError.ANSWER_TOO_LARGE) {
            call.resume(() -> stream(opener));
          } else {
            call.fail(error);
          }
        },
        null);
  }

  /** Even a few values can exceed the heap if requests may be very large. */
  private void readPointsOrStream(
      ReadView view, Consumer<ReadView> read, AnswerSource.Opener opener) {
    long[] left = {call.environment.memoryBudget().streaming().thresholdBytes()};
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
      call.stream(opener);
    }
  }

  void stream(AnswerSource.Opener opener) {
    if (!call.isOver()) {
      streamed = new StreamedResponse(opener, call);
      streamed.start(null);
    }
  }

  /** Waits for memory instead of failing, because a refused client would only ask again. */
  private void readRange(
      Consumer<ReadView> read,
      Function<CallReadMemory, ReadMemory> limit,
      Consumer<EtcdError> refused,
      @Nullable Ticket ticket) {
    readBounded(
        Extent.RANGE,
        read,
        limit,
        error -> {
          if (error == EtcdError.REQUEST_TOO_MANY_REQUESTS) {
            call.await(ticket, true, this::mayRetry, next -> readRange(read, limit, refused, next));
          } else {
            refused.accept(error);
          }
        });
  }

  private boolean mayRetry() {
    var last = reading;
    return (last == null || (call.hasResponseMemory() && last.mayRetry()))
        && call.environment.readPool().accepts(call.flow());
  }

  /** When the read returns, the response is in the connection's buffers and is charged there. */
  private void readBounded(
      Extent extent,
      Consumer<ReadView> read,
      Function<CallReadMemory, ReadMemory> limit,
      Consumer<EtcdError> refused) {
    Consumer<ReadView> bounded =
        view -> {
          try (var memory = call.account.readMemory()) {
            reading = memory;
            read.accept(new BoundedView(view, limit.apply(memory)));
          } catch (AnswerTooLargeException e) {
            refused.accept(e.error());
          }
        };
    // A range may turn out to be small, and then needs no share of the memory for responses.
    boolean mayTry = (extent == Extent.RANGE && reading == null) || call.hasResponseMemory();
    if (!mayTry || !call.offerRead(extent, bounded, call::failUnexpectedly)) {
      refused.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }
}
