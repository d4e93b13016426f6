package dev.keelson.client.socket;

import dev.keelson.client.socket.SocketTransport.Target;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The channel to one member: connects for the first call, and again after the connection broke. */
final class MemberChannel extends ManagedChannel {
  private final Loop loop;
  private final Target target;
  private final LongSupplier clusterId;
  private final CountDownLatch terminated = new CountDownLatch(1);
  private volatile boolean shutdown;

  // Confined to the loop.
  private final Set<Http2Connection> open = new LinkedHashSet<>();
  private @Nullable Http2Connection current;
  private boolean draining;

  MemberChannel(Loop loop, Target target, LongSupplier clusterId) {
    this.clusterId = clusterId;
    this.loop = loop;
    this.target = target;
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new Http2Call<>(loop, this, method, options);
  }

  /** The cluster that calls require; 0 for any. */
  long clusterId() {
    return clusterId.getAsLong();
  }

  /** Assigns the call to a connection, or ends it. Runs on the loop. */
  void place(Http2Call<?, ?> call) {
    if (draining) {
      call.end(Status.UNAVAILABLE.withDescription("the connection was shut down"));
      return;
    }
    Http2Connection known = current;
    if (known == null || !known.takesCalls()) {
      known = new Http2Connection(loop, target, this::closed);
      open.add(known);
      current = known;
      known.start();
    }
    call.placed(known);
    known.add(call);
  }

  private void closed(Http2Connection connection) {
    open.remove(connection);
    if (draining && open.isEmpty()) {
      terminated.countDown();
    }
  }

  @Override
  public ManagedChannel shutdown() {
    shutdown = true;
    loop.tryExecute(
        () -> {
          draining = true;
          List.copyOf(open).forEach(Http2Connection::shutdown);
          endIfIdle();
        });
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    shutdown = true;
    loop.tryExecute(
        () -> {
          draining = true;
          var why = Status.UNAVAILABLE.withDescription("the connection was shut down");
          List.copyOf(open).forEach(connection -> connection.close(why));
          endIfIdle();
        });
    return this;
  }

  private void endIfIdle() {
    if (open.isEmpty()) {
      terminated.countDown();
    }
  }

  @Override
  public boolean isShutdown() {
    return shutdown;
  }

  @Override
  public boolean isTerminated() {
    return terminated.getCount() == 0;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return terminated.await(timeout, unit);
  }

  @Override
  public String authority() {
    return target.authority();
  }
}
