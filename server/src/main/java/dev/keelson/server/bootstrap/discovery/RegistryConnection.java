package dev.keelson.server.bootstrap.discovery;

import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.KVGrpc.KVBlockingStub;
import dev.keelson.api.net.Hosts;
import dev.keelson.server.config.Discovery;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A connection to one endpoint of the registry at a time. Used by one thread. */
final class RegistryConnection implements AutoCloseable {
  private static final long ANSWER_SECONDS = 5;
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Discovery.Registry setting;
  private final Optional<SslContext> tls;
  private int endpoint;
  private @Nullable Open open;

  /** What is open, with the token of the login. */
  private record Open(ManagedChannel channel, Metadata headers) {}

  RegistryConnection(Discovery.Registry setting) throws DiscoveryException {
    this.setting = setting;
    try {
      this.tls =
          setting.tls().isEmpty()
              ? Optional.empty()
              : Optional.of(TlsContexts.open(setting.tls().get(), List.of("h2")).dialling());
    } catch (TlsException e) {
      throw new DiscoveryException(String.valueOf(e.getMessage()), e);
    }
  }

  /** The endpoint that is asked at the moment. */
  String endpoint() {
    return setting.endpoints().get(endpoint);
  }

  /** For one request; logs in first where a user is set. */
  KVBlockingStub kv() {
    var connected = open;
    if (connected == null) {
      connected = connect();
    }
    return KVGrpc.newBlockingStub(connected.channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(connected.headers))
        .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS);
  }

  private Open connect() {
    var builder = NettyChannelBuilder.forTarget(Hosts.grpcTarget(Hosts.decodeZone(endpoint())));
    var channel =
        tls.isPresent() ? builder.sslContext(tls.get()).build() : builder.usePlaintext().build();
    var connected = new Open(channel, new Metadata());
    open = connected;
    if (setting.login().isPresent()) {
      var login = setting.login().get();
      var request =
          AuthenticateRequest.newBuilder().setName(login.user()).setPassword(login.password());
      var answer =
          AuthGrpc.newBlockingStub(channel)
              .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
              .authenticate(request.build());
      connected.headers.put(TOKEN, answer.getToken());
    }
    return connected;
  }

  /** Leaves an endpoint that has failed for the next one. */
  void next() {
    close();
    endpoint = (endpoint + 1) % setting.endpoints().size();
  }

  @Override
  public void close() {
    if (open != null) {
      open.channel.shutdownNow();
      open = null;
    }
  }
}
