package dev.keelson.client;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import dev.keelson.api.status.StatusCode;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * One RangeStream call, read by one thread. Requests a message after the one before was taken, so
 * that the server waits for a slow reader.
 */
final class RangeStreamCall implements AutoCloseable {
  /** A message, or the end of the stream. */
  private sealed interface Arrival {
    record Message(RangeResponse response) implements Arrival {}

    record End(Status status) implements Arrival {}
  }

  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private final ClientCall<RangeRequest, RangeStreamResponse> call;
  private final Calls calls;
  private final Link link;
  private final StreamGuard guard;
  private final String token;
  private final Duration timeout;

  private RangeStreamCall(Calls calls, Link link, String token, Duration timeout) {
    this.calls = calls;
    this.link = link;
    this.token = token;
    this.timeout = timeout;
    this.call = calls.stream(link, KVGrpc.getRangeStreamMethod());
    this.guard =
        new StreamGuard(calls, link, () -> call.cancel(link.name() + " does not respond", null));
  }

  /**
   * Starts the stream.
   *
   * @param timeout of each message
   */
  static RangeStreamCall open(Calls calls, RangeRequest request, Duration timeout) {
    if (calls.isClosed()) {
      throw new ClientClosedException();
    }
    String token = calls.awaitToken();
    var opened = new RangeStreamCall(calls, calls.pool().next().link(), token, timeout);
    opened.start(request);
    return opened;
  }

  private void start(RangeRequest request) {
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(RangeStreamResponse message) {
            arrivals.add(new Arrival.Message(message.getRangeResponse()));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            guard.stop();
            arrivals.add(new Arrival.End(status));
          }
        },
        Calls.headers(token, true));
    call.sendMessage(request);
    call.halfClose();
    call.request(1);
    guard.start();
  }

  /** The next message; empty at the end. */
  Optional<RangeResponse> next() {
    Arrival arrival;
    guard.expect();
    try {
      arrival = arrivals.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(StatusCode.CANCELLED, "interrupted");
    }
    if (arrival == null) {
      link.failed();
      throw new UnavailableException(
          StatusCode.DEADLINE_EXCEEDED, "range stream timed out: no response within " + timeout);
    }
    guard.heard(false);
    if (arrival instanceof Arrival.Message message) {
      call.request(1);
      return Optional.of(message.response());
    }
    Status status = ((Arrival.End) arrival).status();
    if (status.isOk()) {
      return Optional.empty();
    }
    if (calls.tokens().mayOvercome(status.getDescription())) {
      calls.tokens().refused(token);
      String why = String.valueOf(status.getDescription());
      throw new UnavailableException(StatusCode.UNAUTHENTICATED, why); // the scan resumes
    }
    KeelsonException failure = Failures.of(status, CallKind.LINEARIZABLE_READ, true);
    if (failure instanceof UnavailableException || failure instanceof OverloadedException) {
      link.failed();
    }
    throw failure;
  }

  @Override
  public void close() {
    guard.stop();
    call.cancel("range stream closed by the caller", null);
  }
}
