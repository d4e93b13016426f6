package dev.keelson.server.api.call;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.MemoryWaiters.Ticket;
import dev.keelson.server.api.call.RangeThreads.Length;
import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.state.apply.AnswerTooLargeException;
import dev.keelson.server.support.LargeValueTurn;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sends one response from a view of the store, as fast as the client reads it (MEM-stream). Each
 * part is a task of its own in the read pool, so that no thread waits for the client. Confined to
 * the connection's thread, except for {@link Reader}.
 */
final class StreamedResponse {
  // A view keeps compacted data on the disk. Time is counted in checks, so that a pause of this
  // process is not blamed on the client.
  private static final int MAX_STALLED_CHECKS = 600;
  private static final int MAX_CHECKS = 3_600;

  /** The fraction of the share of responses that one sort may use. */
  private static final int SORT_FRACTION = 4;

  /** The most that one response takes to avoid a second pass: about 200,000 keys. */
  private static final long MAX_OPTIONAL_BYTES = 16 << 20;

  private static final Status STALLED =
      Status.UNAVAILABLE.withDescription(
          "etcdserver: response canceled because the client read too slowly (limits: 10 min without"
              + " progress, 1 h in total)");
  private static final Status REPLACED =
      Status.UNAVAILABLE.withDescription(
          "etcdserver: response canceled because this member installed a snapshot; retry the"
              + " request");

  private final UnaryCall<?, ?> call;
  private final ReadPool readPool;
  private final ClientAccount account;
  private final StreamingLimits limits;
  private final Reader reader;
  private final Flow flow;
  private final AtomicReference<@Nullable StreamedResponse> whileOpen = new AtomicReference<>(this);
  private @Nullable Ticket ticket;
  private boolean waitsForClient;
  private int stalledChecks;
  private int checks;
  private volatile boolean closed;

  StreamedResponse(AnswerSource.Opener opener, UnaryCall<?, ?> call) {
    this.call = call;
    this.flow = call.flow();
    this.account = call.account;
    this.readPool = call.environment.readPool();
    this.limits = account.memoryBudget().streaming();
    this.reader = new Reader(opener);
  }

  /** Takes the ticket of an earlier wait, if there was one. */
  void start(@Nullable Ticket waited) {
    ticket = waited;
    if (!closed && !call.offerStep(flow, Length.UNKNOWN, reader::read)) {
      awaitMemory(0);
    }
  }

  /** The timer must not keep this response, and with it the request, after the call has ended. */
  private void scheduleCheck() {
    var reference = whileOpen;
    call.executor.schedule(
        limits.checkMillis(),
        () -> Optional.ofNullable(reference.get()).ifPresent(StreamedResponse::check));
  }

  /** The client may accept more. */
  void writable() {
    if (waitsForClient && call.transport.isReady()) {
      waitsForClient = false;
      stalledChecks = 0;
      readNext();
    }
  }

  /** Releases the view and the memory, once no thread reads from them. */
  void close() {
    closed = true;
    whileOpen.set(null);
    reader.releaseIfIdle();
  }

  private void readNext() {
    if (!closed && !call.offerStep(flow, reader.nextLength, reader::read)) {
      call.await(null, false, () -> readPool.accepts(flow), unused -> readNext());
    }
  }

  private void send(AnswerPart part) {
    if (closed) {
      return;
    }
    if (part.isFirst() && !part.isLast()) {
      scheduleCheck();
    }
    boolean clientKeepsUp = call.transport.isReady();
    try {
      call.sendPart(part);
      part.release();
    } catch (RuntimeException e) {
      close();
      call.failUnexpectedly(e);
    }
    if (part.isLast()) {
      close();
    } else if (clientKeepsUp && part.size() <= reader.aheadBytes) {
      stalledChecks = 0;
      readNext(); // while this part is encrypted and written
    } else {
      waitsForClient = true;
      writable();
    }
  }

  /** Nothing was sent yet, so the read starts again. */
  private void awaitMemory(long bytes) {
    call.await(
        ticket,
        true,
        () ->
            (bytes == 0 || (account.hasResponseMemory(bytes) && account.admits(bytes)))
                && readPool.accepts(flow),
        this::start);
  }

  private void check() {
    if (closed) {
      return;
    }
    if (reader.isReplaced()) {
      fail(REPLACED); // the member accepts no further snapshot while the old store is open
    } else if (++checks > MAX_CHECKS || (waitsForClient && ++stalledChecks > MAX_STALLED_CHECKS)) {
      fail(STALLED);
    } else {
      scheduleCheck();
    }
  }

  private void fail(Status status) {
    if (!closed) {
      close();
      call.close(status);
    }
  }

  /**
   * The side of the read threads. Memory is admitted while the first part is read, and stays
   * reserved at its peak, so that a response that has begun never waits for others.
   */
  private final class Reader implements ReadMemory {
    private final MemoryReservation building = account.reservation(Use.BUILDING);

    /** The reservation while it is the client's turn. */
    private final MemoryReservation waiting = account.reservation(Use.OUTPUT);

    private final LargeValueTurn large = new LargeValueTurn();
    private final AnswerSource.Opener opener;
    private volatile @Nullable ReadView view;
    private @Nullable AnswerSource source;
    private @Nullable ReadTurn currentTurn;
    private boolean begun;

    /** Steps after the first are short, unless they sort or filter. */
    private volatile Length nextLength = Length.SHORT;

    /** The memory for a part that is still being sent while the next one is read. */
    private volatile int aheadBytes;

    private long usedBytes;
    private long reservedBytes;

    /** A part that waits for the connection's thread stays charged, even if the call has ended. */
    private volatile int queuedBytes;

    // Guarded by this.
    private boolean reading;

    Reader(AnswerSource.Opener opener) {
      this.opener = opener;
    }

    Runnable read(ReadTurn turn) {
      Optional<Runnable> next = enter() ? step(turn) : Optional.empty();
      return () -> {
        dequeue();
        next.ifPresent(Runnable::run);
      };
    }

    /** Returns what the connection's thread does next; empty if the call has ended. */
    private Optional<Runnable> step(ReadTurn turn) {
      currentTurn = turn;
      try (large) {
        var part = nextPart(turn);
        call.reportRead(turn.scanBytes());
        if (part.isPresent()) {
          if (begun && turn.wasLong()) {
            nextLength = Length.LONG;
          }
          if (!begun && !part.get().isLast()) {
            reserveAhead();
          }
          begun = true;
          queuedBytes = part.get().size();
          return Optional.of(() -> send(part.get()));
        }
        closed = true;
      } catch (ReadTurn.PostponedException e) {
        release();
        throw e;
      } catch (AnswerTooLargeException e) {
        long wanted = reservedBytes;
        release();
        return Optional.of(
            begun ? () -> fail(account.memoryBudget().exhausted()) : () -> awaitMemory(wanted));
      } catch (RuntimeException e) {
        closed = true;
        call.failUnexpectedly(e);
      } finally {
        leave();
      }
      return Optional.empty();
    }

    private void reserveAhead() {
      int bytes = limits.partBytes() * 5 / 4;
      if (account.memoryBudget().hasSpareResponseMemory(bytes)
          && building.set(reservedBytes + bytes)) {
        reservedBytes += bytes;
        usedBytes += bytes;
        aheadBytes = bytes;
      }
    }

    private Optional<AnswerPart> nextPart(ReadTurn turn) {
      if (source != null) {
        requireNonNull(view).observeScans(turn::keyScanned);
      } else {
        var opened = readPool.openView();
        view = opened;
        opened.observeScans(turn::keyScanned);
        opened.observeLoads(large::take);
        long sortBytes = account.memoryBudget().maxOutboundBytes() / SORT_FRACTION;
        source =
            opener.open(new AnswerSource.Resources(opened, this, sortBytes, limits)).orElse(null);
      }
      return Optional.ofNullable(source).map(AnswerSource::next);
    }

    @Override
    public void take(long bytes) {
      requireNonNull(currentTurn).take(bytes); // a short read must not wait for a large value
      large.take(bytes);
      usedBytes += bytes;
      boolean admitted = !closed;
      // A small response is charged when it is sent, like that of a point read.
      if (admitted && usedBytes > Math.max(reservedBytes, ClientAccount.SMALL_BYTES)) {
        reservedBytes = usedBytes + limits.partBytes() / 4;
        admitted =
            (begun || account.hasResponseMemory(reservedBytes)) && building.set(reservedBytes);
      }
      if (!admitted) {
        throw new AnswerTooLargeException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      }
    }

    @Override
    public boolean couldTake(long bytes) {
      return usedBytes + bytes <= MAX_OPTIONAL_BYTES
          && account.memoryBudget().hasSpareResponseMemory(bytes);
    }

    boolean isReplaced() {
      var held = view;
      return held != null && held.isReplaced();
    }

    private synchronized boolean enter() {
      reading = !closed;
      if (reading) {
        waiting.set(0);
        building.set(reservedBytes);
      }
      return reading;
    }

    private synchronized void leave() {
      reading = false;
      building.set(0);
      if (closed) {
        release();
      } else {
        waiting.set(reservedBytes);
      }
    }

    private synchronized void dequeue() {
      queuedBytes = 0;
      if (closed) {
        waiting.set(0);
      }
    }

    synchronized void releaseIfIdle() {
      if (!reading) {
        release();
      }
    }

    private void release() {
      var held = view;
      view = null;
      source = null;
      aheadBytes = 0;
      usedBytes = 0;
      reservedBytes = 0;
      waiting.set(queuedBytes);
      if (held != null) {
        held.close();
      }
    }
  }
}
