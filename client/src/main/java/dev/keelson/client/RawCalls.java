package dev.keelson.client;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A low-level API that sends and receives the protobuf messages of the etcd v3 API. Use it for
 * methods and response fields that the rest of this library does not expose. This class is
 * thread-safe.
 *
 * <p>Member selection, retries, authentication and exceptions work as for all other calls. The
 * client's namespace is not applied to keys.
 */
public final class RawCalls {
  private final Calls calls;

  RawCalls(Calls calls) {
    this.calls = calls;
  }

  /**
   * Sends a request that reads the latest state of the cluster to a member that has a leader. A
   * timeout fails the future with {@link UnavailableException}. An interrupt has no effect.
   */
  public <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request) {
    return start(method, request, CallKind.LINEARIZABLE_READ);
  }

  /**
   * Sends a request that reads the local state of any member. A timeout fails the future with
   * {@link UnavailableException}. An interrupt has no effect.
   */
  public <Q, R> CompletableFuture<R> readLocally(MethodDescriptor<Q, R> method, Q request) {
    return start(method, request, CallKind.LOCAL_READ);
  }

  /**
   * Sends a write request, which is applied at most once. A timeout fails the future; see {@link
   * Kv} for the outcome. An interrupt has no effect.
   */
  public <Q, R> CompletableFuture<R> change(MethodDescriptor<Q, R> method, Q request) {
    return start(method, request, CallKind.WRITE);
  }

  private <Q, R> CompletableFuture<R> start(
      MethodDescriptor<Q, R> method, Q request, CallKind kind) {
    var timeout = calls.config().timing().call();
    return calls.startAsync(new Call<>(method, request, kind, timeout, null, Function.identity()));
  }

  /**
   * Opens a stream to one member, after waiting for an authentication token if one is required, and
   * for up to a second if no member is known to be healthy. If the member fails, the stream is
   * closed, and the next stream is opened to another member. The listener runs on the client's I/O
   * thread and must not block.
   *
   * <p>The stream has no timeout. An interrupt does not end the wait for a healthy member.
   *
   * @throws UnavailableException on a timeout or an interrupt while waiting for a token
   */
  public <Q, R> ClientCall<Q, R> open(
      MethodDescriptor<Q, R> method, ClientCall.Listener<R> listener) {
    return open(choose(false), method, listener, true);
  }

  /**
   * Opens a stream like {@link #open(MethodDescriptor, ClientCall.Listener)}, but does not require
   * the member to have a leader. The stream has no timeout.
   *
   * @throws UnavailableException on a timeout or an interrupt while waiting for a token
   */
  public <Q, R> ClientCall<Q, R> openLocally(
      MethodDescriptor<Q, R> method, ClientCall.Listener<R> listener) {
    return open(choose(true), method, listener, false);
  }

  /**
   * Opens a stream to the given member. You can also use this method for a unary call, which is
   * then not retried. The stream has no timeout.
   *
   * @throws UnavailableException on a timeout or an interrupt while waiting for a token
   */
  public <Q, R> ClientCall<Q, R> openAt(
      String endpoint, MethodDescriptor<Q, R> method, ClientCall.Listener<R> listener) {
    return open(calls.pool().named(endpoint), method, listener, true);
  }

  /**
   * Opens a stream like {@link #openAt}, but does not require the member to have a leader. The
   * stream has no timeout.
   *
   * @throws UnavailableException on a timeout or an interrupt while waiting for a token
   */
  public <Q, R> ClientCall<Q, R> openLocallyAt(
      String endpoint, MethodDescriptor<Q, R> method, ClientCall.Listener<R> listener) {
    return open(calls.pool().named(endpoint), method, listener, false);
  }

  /**
   * Makes the next call log in again, if the client has a password. Call this when a stream reports
   * an invalid token in a response instead of a status, as a watch does.
   *
   * @throws UnavailableException on a timeout or an interrupt while waiting for a token
   */
  public void discardToken() {
    calls.tokens().refused(calls.awaitToken());
  }

  private Endpoint choose(boolean local) {
    if (!calls.loop().isCurrent()) {
      calls.failover().search(local, Long.MAX_VALUE).join(); // takes a second at most
    }
    return calls.pool().next();
  }

  private <Q, R> ClientCall<Q, R> open(
      Endpoint endpoint,
      MethodDescriptor<Q, R> method,
      ClientCall.Listener<R> listener,
      boolean needsLeader) {
    String token = calls.awaitToken();
    Link link = endpoint.link();
    ClientCall<Q, R> call = calls.stream(link, method);
    call.start(new Judging<>(listener, link, token), Calls.headers(token, needsLeader));
    return call;
  }

  /** Records whether the member's call succeeded. */
  private final class Judging<R> extends SimpleForwardingClientCallListener<R> {
    private final Link link;
    private final String token;
    private boolean responded;

    Judging(ClientCall.Listener<R> listener, Link link, String token) {
      super(listener);
      this.link = link;
      this.token = token;
    }

    @Override
    public void onMessage(R message) {
      responded = true;
      link.succeeded();
      super.onMessage(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      // A caller that cancels before the first response has usually timed out.
      if (!status.isOk() && (status.getCode() != Status.Code.CANCELLED || !responded)) {
        link.failed();
      }
      if (Failures.wantsToken(status)) {
        calls.tokens().refused(token);
      }
      super.onClose(status, trailers);
    }
  }
}
