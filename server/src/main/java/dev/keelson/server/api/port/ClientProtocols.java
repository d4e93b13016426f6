package dev.keelson.server.api.port;

import dev.keelson.server.api.call.CallEnvironment;
import dev.keelson.server.api.call.CallExecutors;
import dev.keelson.server.api.call.ConnectionAttributes;
import dev.keelson.server.api.call.ConnectionMeter;
import dev.keelson.server.api.grpc.GrpcConnection;
import dev.keelson.server.api.grpc.GrpcMethods;
import dev.keelson.server.api.grpc.ShedClients;
import dev.keelson.server.api.http.ClientSecurity;
import dev.keelson.server.api.http.Http2Requests;
import dev.keelson.server.api.http.HttpRoutes;
import dev.keelson.server.api.service.ServiceDependencies;
import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.Optional;

/**
 * Sets up each connection that a listener accepts: the TLS handshake if there is one, then the
 * sniffer. A client speaks the protocol that it negotiated by ALPN from its first byte on, so the
 * sniffer decides in any case.
 */
record ClientProtocols(
    ClientPortConfig config,
    ServiceDependencies member,
    CallExecutors executors,
    CallEnvironment environment,
    GrpcMethods methods,
    ShedClients shed,
    HttpRoutes http,
    Optional<TlsHandshakes> handshakes) {

  void accept(Channel channel, Listener listener) {
    ConnectionMeter.install(channel, environment.memoryBudget(), listener.tls());
    long timeoutMillis = config.patienceMillis();
    var sniffer =
        new ProtocolSniffer(
            () -> http2(channel), http::serve, timeoutMillis, member.joined(), shed);
    TlsDetector.whenKnown(
        channel,
        listener,
        timeoutMillis,
        tls ->
            channel.pipeline().addLast(tls ? handshakes.orElseThrow().before(sniffer) : sniffer));
  }

  private ChannelHandler http2(Channel channel) {
    var handler =
        Http2Handler.create(
            config.limits().maxConcurrentStreams(),
            config.connections().leastPingNanos(),
            member.clock());
    ClientKeepAlive.install(handler, config.connections());
    GrpcConnection.install(handler, methods, environment, member.clock(), shed, handler::responded)
        .belongsTo(channel, attributes(channel));
    Http2Requests.install(handler, http, methods::has);
    return handler;
  }

  private Attributes attributes(Channel channel) {
    return ConnectionAttributes.of(
            executors.of(channel.eventLoop()),
            channel.remoteAddress(),
            ClientSecurity.of(channel).certificateUser())
        .build();
  }
}
