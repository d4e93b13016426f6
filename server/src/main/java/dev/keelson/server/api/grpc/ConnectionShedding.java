package dev.keelson.server.api.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.server.api.call.OpenStreams;
import dev.keelson.server.api.grpc.ShedClients.CallIdentity;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Moves the client of one connection to another member, if it has one (ADR 29). A connection in use
 * is drained. On a new one, calls are refused unprocessed, which gRPC libraries retry once. If a
 * refused call returns, its client has no other member, and stays. Confined to the connection's
 * thread.
 */
final class ConnectionShedding {
  private static final long DRAIN_PING = 0x53484544L;

  /** The calls that have waited for a connection arrive together, in any order. */
  private static final long BURST_MILLIS = 40;

  private static final int RENEWAL_POLLS = 4;
  private static final int LOGIN_POLLS = 6;
  private static final int REMEMBERED_CALLS = 4;
  private static final int HASHED_BYTES = 1_024;

  /** Libraries keep up to 256 KiB of a request for a retry, and would fail a larger one. */
  private static final int MAX_RETRIED_BYTES = 200 << 10;

  private static final AsciiString API_VERSION = AsciiString.cached("client-api-version");
  private static final String RANGE = "etcdserverpb.KV/Range";
  private static final String LOGIN = "etcdserverpb.Auth/Authenticate";

  private static final List<String> DIAGNOSIS =
      List.of(
          "grpc.",
          "keelson.inspect.",
          "etcdserverpb.Maintenance/",
          "etcdserverpb.Cluster/MemberList");

  private enum State {
    UNUSED,
    /** Has had no call that needs the cluster. */
    NEW,
    IN_USE,
    DRAINING,
    /** The client has no other member. Lasts until this member recovers. */
    STAYS,
    /** Keelson's client, which keeps retrying a refused write, and moves its other calls itself. */
    RETRIES,
    /** A proxy, or a library that would fail a refused call. */
    CANNOT_MOVE
  }

  private record Waiting(GrpcCall<?> call, Runnable start, boolean hasWaitedForConnection) {}

  private final ShedClients shed;
  private final Http2ConnectionHandler handler;
  private final GrpcConnection connection;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);

  private State state = State.UNUSED;
  private boolean hasSettings;
  private boolean hasProxySettings;
  private long readyNanos;
  private boolean isDirect;
  private boolean isEtcdGoClient;

  ConnectionShedding(ShedClients shed, Http2ConnectionHandler handler, GrpcConnection connection) {
    this.shed = shed;
    this.handler = handler;
    this.connection = connection;
  }

  /** gRPC libraries either omit both settings, or allow the server no streams. */
  void settingsReceived(Http2Settings settings) {
    Long streams = settings.maxConcurrentStreams();
    hasProxySettings |= streams == null ? settings.pushEnabled() != null : streams > 0;
  }

  void settingsAcknowledged() {
    hasSettings = true;
    readyNanos = shed.now();
  }

  /** Whether a new call can start at once. Otherwise pass it to {@link #defer}. */
  boolean admits(GrpcCall<?> call, Http2Headers headers) {
    if (state == State.UNUSED) {
      classify(call, headers);
    }
    if (state == State.RETRIES) {
      // A proxy can send the calls of other clients through the same connection.
      return !shed.isConfirmed()
          || isDiagnosis(call)
          || !isWrite(call)
          || !(isDirect || agentOf(headers).startsWith("keelson-"));
    } else if (state == State.IN_USE && shed.isOn()) {
      drain(call.context);
    } else if (state == State.NEW && (!waiting.isEmpty() || !isDiagnosis(call))) {
      if (!waiting.isEmpty() || shed.isOn()) {
        return false;
      }
      state = State.IN_USE;
    }
    return true;
  }

  /**
   * A proxy passes its client's user agent on, but has settings that the client's library never
   * sends, or does not wait for the server's.
   */
  private void classify(GrpcCall<?> call, Http2Headers headers) {
    var context = call.context;
    isEtcdGoClient = headers.get(API_VERSION) != null;
    isDirect = hasSettings && !hasProxySettings;
    if (call.requiresLeader
        && !isEtcdGoClient
        && nameOf(call).equals("grpc.health.v1.Health/Check")) {
      state = State.RETRIES;
    } else if (isDirect && agentOf(headers).contains("grpc-")) {
      state = State.NEW;
      shed.register(context.channel(), () -> poll(context));
    } else {
      state = State.CANNOT_MOVE;
    }
  }

  void defer(GrpcCall<?> call, Runnable start) {
    if (state == State.RETRIES) {
      long code = Http2Error.REFUSED_STREAM.code();
      var unused =
          handler.resetStream(call.context, call.stream.id(), code, call.context.newPromise());
      return;
    }
    if (waiting.isEmpty()) {
      scheduleDecision(call);
    }
    waiting.add(new Waiting(call, start, shed.now() - readyNanos < ShedClients.HOLD_NANOS / 2));
  }

  private void scheduleDecision(GrpcCall<?> first) {
    Runnable decide =
        () -> {
          if (!waiting.isEmpty() && waiting.getFirst().call.equals(first)) {
            decide(first.context);
          }
        };
    var unused = first.context.executor().schedule(decide, BURST_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Starts the calls that need no other member. GOAWAY can refuse only the newest streams. */
  void requestComplete() {
    int before = waiting.size();
    while (!waiting.isEmpty() && isLocal(waiting.getFirst().call)) {
      waiting.removeFirst().start.run();
    }
    if (!waiting.isEmpty() && waiting.size() < before) {
      scheduleDecision(waiting.getFirst().call);
    }
  }

  private void decide(ChannelHandlerContext context) {
    if (!shed.isOn()) {
      state = State.IN_USE;
    } else if (waiting.stream().anyMatch(this::hasReturned)) {
      // The logins of a client's streams look alike, so they are served, but prove nothing.
      if (waiting.stream().anyMatch(one -> !nameOf(one.call).equals(LOGIN) && hasReturned(one))) {
        state = State.STAYS;
      }
    } else if (canRefuseAll()) {
      state = State.DRAINING;
      int lastStarted = Math.max(0, waiting.getFirst().call.stream.id() - 2);
      waiting.clear();
      goAway(context, lastStarted);
    }
    while (!waiting.isEmpty()) {
      waiting.removeFirst().start.run();
    }
    connection.flush(context);
  }

  private boolean hasReturned(Waiting one) {
    return !one.call.isOver()
        && (one.hasWaitedForConnection || one.call.deadlineNanos() != Deadlines.NEVER)
        && shed.hasReturned(identityOf(one.call));
  }

  /** No newer stream may have started, and one of the calls must have the time to return. */
  private boolean canRefuseAll() {
    int first = waiting.getFirst().call.stream.id();
    if (handler.connection().remote().lastStreamCreated() != first + 2 * (waiting.size() - 1)) {
      return false;
    }
    long earliest = shed.now() + 3 * ShedClients.HOLD_NANOS / 2;
    for (var one : waiting) {
      if (one.call.peekRequestBytes() > MAX_RETRIED_BYTES
          || (one.call.deadlineNanos() <= earliest && isLocal(one.call))) {
        return false;
      }
    }
    var returning =
        waiting.stream()
            .map(Waiting::call)
            .filter(call -> !call.isOver() && call.deadlineNanos() > earliest)
            .limit(REMEMBERED_CALLS)
            .toList();
    return !returning.isEmpty()
        && returning.stream().allMatch(call -> shed.remember(identityOf(call)));
  }

  private void poll(ChannelHandlerContext context) {
    if (!shed.isOn()) {
      state = state == State.STAYS ? State.IN_USE : state;
      return;
    }
    if (state == State.IN_USE) {
      drain(context);
    }
    if (isEtcdGoClient) {
      connection.forEachCall(
          call -> {
            if (!call.isOver()
                && (state == State.DRAINING ? isBetterRetried(call) : isStuckLogin(call))) {
              call.refuse(Status.UNAVAILABLE.withDescription(OpenStreams.SHEDDING));
            }
          });
      connection.flush(context);
    }
  }

  /**
   * etcd's Go client repeats these without an error. Renewals that work stay, because a new stream
   * needs a login.
   */
  private boolean isBetterRetried(GrpcCall<?> call) {
    return switch (nameOf(call)) {
      case RANGE, LOGIN -> call.pollUnanswered() > 1;
      case "etcdserverpb.Watch/Watch" -> true;
      case "etcdserverpb.Lease/LeaseKeepAlive" -> call.pollUnanswered() >= RENEWAL_POLLS;
      default -> false;
    };
  }

  /**
   * The Go client logs in to resume a watch, and would close the watch after etcd's timeout error.
   */
  private static boolean isStuckLogin(GrpcCall<?> call) {
    return nameOf(call).equals(LOGIN) && call.pollUnanswered() >= LOGIN_POLLS;
  }

  /** The two steps of RFC 9113, section 6.8, which refuse no call that is in transit. */
  private void drain(ChannelHandlerContext context) {
    state = State.DRAINING;
    goAway(context, Integer.MAX_VALUE);
    var unused = handler.encoder().writePing(context, false, DRAIN_PING, context.newPromise());
    connection.flush(context);
  }

  void pingAcknowledged(ChannelHandlerContext context, long data) {
    if (state == State.DRAINING && data == DRAIN_PING) {
      goAway(context, handler.connection().remote().lastStreamCreated());
    }
  }

  private void goAway(ChannelHandlerContext context, int lastStreamId) {
    long code = Http2Error.NO_ERROR.code();
    var unused =
        handler.goAway(context, lastStreamId, code, Unpooled.EMPTY_BUFFER, context.newPromise());
  }

  private static String agentOf(Http2Headers headers) {
    return GrpcHeaders.text(headers.get(HttpHeaderNames.USER_AGENT)).toString();
  }

  private static String nameOf(GrpcCall<?> call) {
    return call.getMethodDescriptor().getFullMethodName();
  }

  private static boolean isWrite(GrpcCall<?> call) {
    return call instanceof SingleAnswerCall && !nameOf(call).equals(RANGE);
  }

  private static boolean isDiagnosis(GrpcCall<?> call) {
    return DIAGNOSIS.stream().anyMatch(nameOf(call)::startsWith);
  }

  private static boolean isLocal(GrpcCall<?> call) {
    try {
      return isDiagnosis(call)
          || (nameOf(call).equals(RANGE)
              && RangeRequest.parseFrom(call.peekRequest(HASHED_BYTES)).getSerializable());
    } catch (InvalidProtocolBufferException e) {
      return false; // compressed or long; it is served when it returns
    }
  }

  private static CallIdentity identityOf(GrpcCall<?> call) {
    String host =
        call.context.channel().remoteAddress() instanceof InetSocketAddress address
            ? address.getHostString()
            : "";
    String method = nameOf(call);
    return new CallIdentity(
        Objects.hash(host, method, call.peekRequest(HASHED_BYTES)), call.deadlineNanos());
  }
}
