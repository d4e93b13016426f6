package dev.keelson.cli.ctl;

import dev.keelson.client.RawCalls;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A call with a stream of answers, which one thread reads; the server waits for it. */
public final class Stream<Q, R> implements AutoCloseable {
  /** The end of the call, with its status. */
  public static final class Ended extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Status status;

    private Ended(Status status) {
      super(status.toString());
      this.status = status;
    }

    public Status status() {
      return status;
    }
  }

  /** A message, or the end of the stream. */
  private record Arrival<R>(@Nullable R message, Status end) {}

  private final BlockingQueue<Arrival<R>> arrivals = new LinkedBlockingQueue<>();
  private final ClientCall<Q, R> call;

  /** So many more messages are asked for at once: each request wakes another thread. */
  private final int step;

  private int unreplaced;

  /** Opens the stream at the next member. */
  public Stream(RawCalls calls, MethodDescriptor<Q, R> method) {
    this(listener -> calls.open(method, listener), 1);
  }

  /** Opens the stream at this member, even if it has no leader. */
  public Stream(RawCalls calls, MethodDescriptor<Q, R> method, String endpoint) {
    this(listener -> calls.openLocallyAt(Security.bare(endpoint), method, listener), 1);
  }

  private Stream(Function<ClientCall.Listener<R>, ClientCall<Q, R>> opening, int ahead) {
    call = opening.apply(new Listener());
    step = Math.max(1, ahead / 4);
    call.request(ahead);
  }

  /**
   * Opens the stream at the next member.
   *
   * @param ahead most messages that wait to be read
   */
  public static <Q, R> Stream<Q, R> ahead(
      RawCalls calls, MethodDescriptor<Q, R> method, int ahead) {
    return new Stream<>(listener -> calls.open(method, listener), ahead);
  }

  /**
   * Opens the stream at the next member, even if that has no leader.
   *
   * @param ahead most messages that wait to be read
   */
  static <Q, R> Stream<Q, R> local(RawCalls calls, MethodDescriptor<Q, R> method, int ahead) {
    return new Stream<>(listener -> calls.openLocally(method, listener), ahead);
  }

  public void send(Q message) {
    call.sendMessage(message);
  }

  public void sendLast(Q message) {
    call.sendMessage(message);
    call.halfClose();
  }

  /** Waits for the next message. */
  public R next() throws InterruptedException, Ended {
    return taken(arrivals.take());
  }

  /** Waits for the next message; empty if none comes in time. */
  public Optional<R> next(Duration timeout) throws InterruptedException, Ended {
    var arrival = arrivals.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    return arrival == null ? Optional.empty() : Optional.of(taken(arrival));
  }

  private R taken(Arrival<R> arrival) throws Ended {
    R message = arrival.message();
    if (message == null) {
      throw new Ended(arrival.end());
    }
    if (++unreplaced == step) {
      unreplaced = 0;
      call.request(step);
    }
    return message;
  }

  @Override
  public void close() {
    call.cancel("stream closed by the client", null);
  }

  private final class Listener extends ClientCall.Listener<R> {
    @Override
    public void onMessage(R message) {
      arrivals.add(new Arrival<>(message, Status.OK));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      arrivals.add(new Arrival<>(null, status));
    }
  }
}
