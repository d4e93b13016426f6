package dev.keelson.simulation;

import static java.util.Objects.requireNonNull;

import dev.keelson.server.api.call.CallExecutor;
import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.ConnectionAttributes;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.server.api.call.ServiceBinder;
import dev.keelson.server.api.call.ViewRead;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A connection with one call: the transport and the thread under the server's real call classes.
 */
abstract class SimulatedConnection<R> extends ServerCall<InputStream, R> implements CallExecutor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  final World world;
  final MemberLife life;
  final ClientAccount account;
  private final Metadata headers = new Metadata();
  private Attributes attributes;
  private @Nullable MethodDescriptor<InputStream, R> method;
  private @Nullable Listener<InputStream> listener;
  private boolean ended;

  SimulatedConnection(World world, MemberLife life) {
    this.world = world;
    this.life = life;
    this.account = life.calls().budget().open("client", () -> life.plan(0, this::disconnected));
    this.attributes =
        Attributes.newBuilder()
            .set(ServiceBinder.EXECUTOR, this)
            .set(ClientAccount.KEY, account)
            .build();
  }

  /** The connection is lost, for example because the member has closed it to free memory. */
  abstract void disconnected();

  final void setAddress(String address) {
    attributes =
        ConnectionAttributes.of(
                this, new InetSocketAddress(InetAddress.ofLiteral(address), 1), Optional.empty())
            .setAll(attributes)
            .build();
  }

  final void setToken(Credentials credentials) {
    headers.discardAll(TOKEN);
    credentials.token().ifPresent(token -> headers.put(TOKEN, token));
  }

  final void start(MethodDescriptor<?, R> descriptor, ServerCallHandler<InputStream, R> calls) {
    method = ServiceBinder.raw(descriptor);
    listener = calls.startCall(this, headers);
  }

  final Listener<InputStream> listener() {
    return requireNonNull(listener);
  }

  final boolean isStarted() {
    return listener != null;
  }

  final boolean isEnded() {
    return ended;
  }

  /** The member notices that the connection is closed. */
  final void end() {
    ended = true;
    if (listener == null) {
      return;
    }
    if (isCancelled()) {
      listener.onCancel();
    } else {
      listener.onComplete();
    }
    account.close();
  }

  @Override
  public void read(ViewRead read) {
    execute(() -> ViewRead.runAll(List.of(read), life.calls()::openView));
  }

  @Override
  public void executeInTurn(Runnable task) {
    task.run();
  }

  @Override
  public final void afterResponses(Runnable task) {
    task.run();
  }

  @Override
  public final void afterReading(Runnable task) {
    task.run();
  }

  @Override
  public final void sendHeaders(Metadata sent) {}

  @Override
  public final Attributes getAttributes() {
    return attributes;
  }

  @Override
  public final MethodDescriptor<InputStream, R> getMethodDescriptor() {
    return requireNonNull(method);
  }
}
