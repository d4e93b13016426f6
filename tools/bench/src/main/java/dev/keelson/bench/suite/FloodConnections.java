package dev.keelson.bench.suite;

import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connections on a thread of their own. Responses are received but not decoded. */
final class FloodConnections implements AutoCloseable {
  /** The same for every store. A shared connection holds this much in front of a small response. */
  private static final int WINDOW_BYTES = 1 << 20;

  private static final int TIMEOUT_MILLIS = 60_000;

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final AtomicInteger sent = new AtomicInteger();

  FloodConnections(URI member, int count) {
    this(List.of(member), Optional.empty(), count);
  }

  private FloodConnections(List<URI> members, Optional<SslContext> tls, int count) {
    for (int i = 0; i < count; i++) {
      var member = members.get(i % members.size());
      var builder = NettyChannelBuilder.forAddress(member.getHost(), member.getPort());
      channels.add(
          tls.map(builder::sslContext)
              .orElseGet(builder::usePlaintext)
              .eventLoopGroup(loop)
              .channelType(NioSocketChannel.class)
              .directExecutor()
              .disableRetry()
              .proxyDetector(_ -> null)
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .flowControlWindow(WINDOW_BYTES)
              .build());
    }
  }

  /** Connections to all members in turn. */
  static FloodConnections toAll(Members members, int count) throws SuiteException {
    var urls = members.endpoints().stream().map(URI::create).toList();
    return new FloodConnections(urls, members.layout().clientContext(), count);
  }

  List<ManagedChannel> channels() {
    return List.copyOf(channels);
  }

  /** One call. */
  static final class Timed {
    private final CountDownLatch ended = new CountDownLatch(1);
    private boolean succeeded;
    private long nanos;

    /** Waits for the end, and returns whether the call succeeded. */
    boolean await() throws SuiteException {
      FloodConnections.await(ended);
      return succeeded;
    }

    /** The latency, after {@link #await}. */
    double millis() {
      return nanos / 1e6;
    }
  }

  /** Sends a request that was due at this {@link System#nanoTime}, on the connections in turn. */
  Timed send(Message request, long dueNanos) {
    var timed = new Timed();
    send(
        channels.get(sent.getAndIncrement() % channels.size()),
        request,
        TIMEOUT_MILLIS,
        status -> {
          timed.nanos = System.nanoTime() - dueNanos;
          timed.succeeded = status.isOk();
          timed.ended.countDown();
        });
    return timed;
  }

  /** Sends a request and waits. After a failure, the next one reconnects without a backoff. */
  boolean succeeds(Message request, int timeoutMillis) {
    var status = new CompletableFuture<Status>();
    send(channels.getFirst(), request, timeoutMillis, status::complete);
    if (status.join().isOk()) {
      return true;
    }
    channels.getFirst().resetConnectBackoff();
    return false;
  }

  /** Clients that each send the next request as soon as the previous one has ended. */
  final class Running {
    private final Supplier<Message> requests;
    private final CountDownLatch stopped;
    private final LongAdder successes = new LongAdder();
    private volatile boolean stopping;

    private Running(int clients, Supplier<Message> requests) {
      this.requests = requests;
      this.stopped = new CountDownLatch(clients);
    }

    private void next(ManagedChannel channel) {
      if (stopping) {
        stopped.countDown();
        return;
      }
      send(
          channel,
          requests.get(),
          TIMEOUT_MILLIS,
          status -> {
            successes.add(status.isOk() ? 1 : 0);
            loop.execute(() -> next(channel)); // a call can fail before it returns
          });
    }

    long successes() {
      return successes.sum();
    }

    /** Waits for the requests in progress, so that they do not disturb the next measurement. */
    void stop() throws SuiteException {
      stopping = true;
      await(stopped);
    }
  }

  Running flood(int clients, Supplier<Message> requests) {
    var running = new Running(clients, requests);
    for (int client = 0; client < clients; client++) {
      running.next(channels.get(client % channels.size()));
    }
    return running;
  }

  private static void send(
      ManagedChannel channel, Message request, int timeoutMillis, Consumer<Status> ended) {
    switch (request) {
      case RangeRequest range ->
          send(channel, KVGrpc.getRangeMethod(), range, timeoutMillis, ended);
      case PutRequest put -> send(channel, KVGrpc.getPutMethod(), put, timeoutMillis, ended);
      default -> send(channel, KVGrpc.getTxnMethod(), (TxnRequest) request, timeoutMillis, ended);
    }
  }

  private static <Q> void send(
      ManagedChannel channel,
      MethodDescriptor<Q, ?> method,
      Q request,
      int timeoutMillis,
      Consumer<Status> ended) {
    var call =
        channel.newCall(
            method.toBuilder(method.getRequestMarshaller(), Discarded.RESPONSE).build(),
            CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.accept(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
  }

  private static void await(CountDownLatch latch) throws SuiteException {
    try {
      latch.await(); // every call has a deadline
    } catch (InterruptedException e) {
      throw SuiteException.interrupted();
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    loop.shutdownGracefully(100, 1_000, TimeUnit.MILLISECONDS).awaitUninterruptibly();
  }

  private enum Discarded implements MethodDescriptor.Marshaller<Discarded> {
    RESPONSE;

    @Override
    public InputStream stream(Discarded response) {
      throw new UnsupportedOperationException("responses are only received");
    }

    @Override
    public Discarded parse(InputStream response) {
      return RESPONSE;
    }
  }
}
