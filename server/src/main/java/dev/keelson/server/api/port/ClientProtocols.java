package dev.keelson.server.api.port;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.api.call.CallEnvironment;
import dev.keelson.server.api.call.CallLanes;
import dev.keelson.server.api.call.ConnectionMeter;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.server.api.call.ServiceBinder;
import dev.keelson.server.api.grpc.GrpcConnection;
import dev.keelson.server.api.grpc.GrpcMethods;
import dev.keelson.server.api.http.ClientSecurity;
import dev.keelson.server.api.http.Http2Requests;
import dev.keelson.server.api.http.HttpRoutes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Makes the first handlers of each accepted connection: the TLS handshake where the listener has
 * one, then the sniffer. What a client agreed on by ALPN it speaks from its first byte on, so that
 * the sniffer decides in any case.
 */
final class ClientProtocols implements InternalProtocolNegotiator.ProtocolNegotiator {
  private static final AsciiString SCHEME = AsciiString.cached("http");

  private final CallLanes lanes;
  private final CallEnvironment environment;
  private final GrpcMethods methods;
  private final HttpRoutes http;
  private final Optional<TlsHandshakes> tls;
  private final long sniffTimeoutMillis;
  private final BooleanSupplier joined;
  private final Clock clock;

  ClientProtocols(
      CallLanes lanes,
      CallEnvironment environment,
      GrpcMethods methods,
      HttpRoutes http,
      Optional<TlsHandshakes> tls,
      long sniffTimeoutMillis,
      BooleanSupplier joined,
      Clock clock) {
    this.lanes = lanes;
    this.environment = environment;
    this.methods = methods;
    this.http = http;
    this.tls = tls;
    this.sniffTimeoutMillis = sniffTimeoutMillis;
    this.joined = joined;
    this.clock = clock;
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    var calls = GrpcConnection.install(grpc, methods, environment, clock);
    Http2Requests.install(grpc, http);
    DecodedFrames.install(grpc);
    var sniffer = new ProtocolSniffer(grpc, http::serve, sniffTimeoutMillis, joined);
    var marker = new ConnectionMarker(calls, sniffer);
    var first =
        InternalProtocolNegotiators.waitUntilActiveHandler(
            tls.map(handshakes -> handshakes.before(marker)).orElse(marker),
            grpc.getNegotiationLogger());
    return ConnectionMeter.before(first, environment.admission(), tls.isPresent());
  }

  @Override
  public AsciiString scheme() {
    return SCHEME;
  }

  @Override
  public void close() {}

  /**
   * Tells the connection's calls where they go on, and for whom; then makes way for the sniffer.
   */
  private final class ConnectionMarker extends ChannelInboundHandlerAdapter {
    private final GrpcConnection calls;
    private final ChannelHandler next;

    ConnectionMarker(GrpcConnection calls, ChannelHandler next) {
      this.calls = calls;
      this.next = next;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ProtocolNegotiationEvent negotiated) {
        var channel = context.channel();
        var attributes =
            InternalProtocolNegotiationEvent.getAttributes(negotiated).toBuilder()
                .set(ServiceBinder.LANE, lanes.of(channel.eventLoop()))
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress());
        ClientSecurity.of(channel)
            .certificateUser()
            .ifPresent(user -> attributes.set(Credentials.OfCall.CERTIFICATE_USER, user));
        calls.belongsTo(channel, attributes.build());
        context.pipeline().replace(this, null, next);
        context.fireUserEventTriggered(event);
      } else {
        context.fireUserEventTriggered(event);
      }
    }
  }
}
