package dev.keelson.cli.ctl;

import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.print.Output;
import dev.keelson.cli.ctl.print.Printer;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.socket.IncrementalResponses;
import dev.keelson.client.socket.SecureSockets;
import dev.keelson.client.socket.SocketTransport;
import dev.keelson.tls.TlsSockets;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The context of a command: the client and the output. Used by one thread. */
public final class Session implements AutoCloseable {
  private final Invocation call;
  private final Settings settings;
  private final Terminal terminal;
  private final Printer printer;
  private final FollowUp followUp;
  private @Nullable Connected connected;

  /** Whether the session addresses particular members, for which no others may stand in. */
  private boolean pinned;

  /** The required cluster; 0 for any. */
  private long clusterId;

  /** The session's endpoint, if it is an advertised one whose cluster is not checked yet. */
  private @Nullable Advertised unchecked;

  /** Set after that check, which only holds for the connection on which it was made. */
  private volatile boolean lastConnection;

  /** The client, which a few commands do not need. */
  private record Connected(SocketTransport transport, KeelsonClient client) {}

  Session(Invocation call, Settings settings, Terminal terminal, FollowUp followUp) {
    this.followUp = followUp;
    this.call = call;
    this.settings = settings;
    this.terminal = terminal;
    this.printer = Printer.of(settings.format(), terminal.out(), settings.hex());
  }

  private Connected connected() throws CtlException {
    Connected known = connected;
    if (known == null) {
      known = connect();
      connected = known;
    }
    return known;
  }

  /**
   * Lets only members of this cluster execute the session's further calls.
   *
   * @throws CtlException if another cluster was required before
   */
  public void requireCluster(long id) throws CtlException {
    if (clusterId != 0 && clusterId != id) {
      throw CtlException.failed(EtcdError.OTHER_CLUSTER.message());
    }
    clusterId = id;
    connected().transport().requireCluster(id);
  }

  private Connected connect() throws CtlException {
    // As in etcd's clients, the first endpoint decides for all.
    Optional<TlsSockets> tls = settings.security().of(settings.endpoints().getFirst());
    var files = new HashMap<String, Path>();
    for (String endpoint : settings.endpoints()) {
      Address address = Address.of(endpoint);
      address.socket().ifPresent(file -> files.put(address.authority(), file));
    }
    SecureSockets security =
        (plain, host, port) -> {
          if (lastConnection) {
            throw new IOException("the connection was lost after the cluster ID was checked");
          }
          return tls.isPresent() ? tls.get().over(plain, host, port) : plain;
        };
    var transport = new SocketTransport(settings.dialTimeout(), security, files, settings.proxy());
    var builder =
        KeelsonClient.builder()
            .endpoints(settings.endpoints().stream().map(Security::bare).toList())
            .callTimeout(settings.commandTimeout())
            .readAttemptTimeout(settings.commandTimeout())
            .replaceConnections(!pinned)
            .keepAlive(settings.keepAlive().silence(), settings.keepAlive().timeout())
            .transport(() -> transport)
            // Answers only wake the waiting thread, so they need no other one.
            .executor(Runnable::run);
    settings
        .login()
        .ifPresent(
            login -> {
              if (login.token().isEmpty()) {
                builder.credentials(login.user(), login.password());
              } else {
                builder.token(login.token());
              }
            });
    return new Connected(transport, builder.build());
  }

  /** The same session for the particular members at these endpoints. */
  public Session at(List<String> endpoints) {
    var session = with(settings.at(endpoints));
    session.pinned = true;
    return session;
  }

  /** The same session with an advertised endpoint, whose cluster is checked before any call. */
  public Session at(Advertised endpoint) {
    var session = at(List.of(endpoint.url()));
    session.unchecked = endpoint;
    return session;
  }

  public Session with(Settings others) {
    return with(others, followUp);
  }

  Session with(Settings others, FollowUp theirs) {
    var session = new Session(call, others, terminal, theirs);
    session.pinned = pinned;
    return session;
  }

  /** The same session with the other one's user and password; this session if nothing changes. */
  public Session withPasswordOf(Session other) {
    var login = other.settings.login().filter(theirs -> theirs.token().isEmpty());
    return login.isEmpty() || login.equals(settings.login())
        ? this
        : with(settings.withLogin(login));
  }

  Invocation call() {
    return call;
  }

  public Map<String, String> environment() {
    return call.environment();
  }

  public FollowUp followUp() {
    return followUp;
  }

  public Settings settings() {
    return settings;
  }

  public KeelsonClient client() throws CtlException {
    var client = connected().client();
    Advertised endpoint = unchecked;
    if (endpoint != null) {
      if (AnonymousCheck.forbidsLogin(this, endpoint.clusterId())) {
        throw CtlException.failed(EtcdError.OTHER_CLUSTER.message());
      }
      requireCluster(endpoint.clusterId());
      // etcd and older members ignore the requirement, so compare the ID that they report too.
      requireCluster(await(endpoint.header(client.raw())).getClusterId());
      lastConnection = true;
      unchecked = null;
    }
    return client;
  }

  public Terminal terminal() {
    return terminal;
  }

  public Output out() {
    return terminal.out();
  }

  public Printer printer() {
    return printer;
  }

  /** The method with responses for a {@link ResponseReader}. */
  <Q> MethodDescriptor<Q, InputStream> incremental(MethodDescriptor<Q, ?> method) {
    return IncrementalResponses.of(method, settings.commandTimeout());
  }

  /** As etcdctl, runs the action on SIGINT and SIGTERM instead of exiting. */
  void onSignal(Runnable action) {
    if (call.isEtcdctl() && terminal.isOfProcess()) {
      Signals.onStop(action);
    }
  }

  /** As etcdctl, lets SIGINT and SIGTERM kill a command that has nothing to clean up. */
  void terminateOnSignal() {
    if (call.isEtcdctl() && terminal.isOfProcess()) {
      Signals.terminate();
    }
  }

  /** Starts a shell command. Its output goes to standard error, so that it mixes with no JSON. */
  public Process startShell(String command) throws CtlException {
    return Programs.start(List.of("/bin/sh", "-c", "exec >&2\n" + command), Map.of(), call);
  }

  /** Describes a failed call in one line. */
  public String line(KeelsonException failure) {
    return followUp.in(Failures.line(call.program(), failure));
  }

  /** Sends a read that needs a leader, and {@linkplain #await waits} for its response. */
  public <Q, R> R read(MethodDescriptor<Q, R> method, Q request) throws CtlException {
    return await(client().raw().read(method, request));
  }

  /** Sends a read that a member serves from its own state, and waits for its response. */
  public <Q, R> R readLocally(MethodDescriptor<Q, R> method, Q request) throws CtlException {
    return await(client().raw().readLocally(method, request));
  }

  /** Sends a change, and waits for its response. */
  public <Q, R> R change(MethodDescriptor<Q, R> method, Q request) throws CtlException {
    return await(client().raw().change(method, request));
  }

  /**
   * Waits for an answer. Calls are retried until their time is over; but if no member can be
   * reached at all, this fails earlier.
   */
  public <T> T await(CompletableFuture<T> answer) throws CtlException {
    try {
      try {
        return answer.get(settings.dialTimeout().toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        cancelIfUnreachable(answer);
        return answer.get();
      }
    } catch (ExecutionException e) {
      requireReachable();
      throw e.getCause() instanceof KeelsonException failure
          ? failure
          : new IllegalStateException(e);
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }

  /** Without the cancellation, the client could still connect, and send a write after the error. */
  private void cancelIfUnreachable(CompletableFuture<?> response) throws CtlException {
    if (connected().transport().unreachable().isEmpty() || !response.cancel(false)) {
      return;
    }
    requireReachable();
    // A member responded between the first check and the cancellation.
    throw CtlException.failed(Failures.canceledAtDialTimeout(call.program()));
  }

  /** Fails if no member was ever reached. */
  void requireReachable() throws CtlException {
    Optional<String> why = connected().transport().unreachable();
    if (why.isEmpty()) {
      return;
    }
    String reason = settings.security().explained(why.get());
    if (call.isEtcdctl()) {
      // Its own reason is a line of a log, too.
      terminal.say("Warning: no member can be reached: " + reason);
      throw CtlException.failed(Failures.TOO_LATE);
    }
    throw CtlException.failed(Failures.unreachable(settings.endpoints(), reason));
  }

  @Override
  public void close() {
    Connected known = connected;
    if (known != null) {
      known.client().close();
    }
  }
}
