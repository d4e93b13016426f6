package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Refusal;
import dev.keelson.api.peer.Welcome;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import dev.keelson.tls.TlsContexts;
import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to connect to a peer, up to the end of the handshake. If the peer does not answer at
 * its URL but has connected to this member, it is asked to call back (ADR 38). Belongs to the event
 * loop.
 */
final class Dial implements FrameHandler, Dialler.Listener {
  /** A firewall that drops packets is noticed only by waiting. The direct attempt continues. */
  private static final long CALLBACK_AFTER_MILLIS = 250;

  private final TransportContext context;
  private final long peer;
  private final List<String> urls;
  private final Hello.Purpose purpose;
  private final Consumer<Result> done;
  private List<InetAddress> addresses = List.of();
  private long lookupMillis;
  private boolean isConnecting;
  private boolean isOverdue;
  private boolean wasReached;
  private boolean isOver;
  private int ticks;

  /** The connection whose handshake is in progress. */
  private @Nullable FrameConnection connection;

  private boolean isCallback;
  private @Nullable DisconnectReason directFailure;

  /** How an attempt has ended. */
  sealed interface Result {}

  /** The owner must now give the connection its own handler, or close it. */
  record Connected(FrameConnection connection, Welcome welcome, boolean isCallback)
      implements Result {}

  /** The peer does not accept this member. */
  record Refused(Refusal refusal) implements Result {}

  /** This member does not accept the process that answers. */
  record Rejected(Refusal refusal) implements Result {}

  /**
   * There was no response to the hello.
   *
   * @param wasReached whether something accepted a connection at the URL
   */
  record Failed(DisconnectReason reason, boolean wasReached) implements Result {}

  /**
   * An attempt that has not started.
   *
   * @param done is called once, unless the attempt is canceled
   */
  Dial(
      TransportContext context,
      long peer,
      List<String> urls,
      Hello.Purpose purpose,
      Consumer<Result> done) {
    this.context = context;
    this.peer = peer;
    this.urls = urls;
    this.purpose = purpose;
    this.done = done;
  }

  /** The attempt's number chooses the URL and the address. */
  void start(int attempt) {
    start(attempt, context.config().origin());
  }

  void start(int attempt, Origin origin) {
    context.dialler().dial(urls, attempt, origin, this, this);
  }

  void cancel() {
    isOver = true;
    context.accepted().forget(this);
    if (connection != null) {
      connection.close(Cause.SHUT_DOWN, "");
    }
  }

  void tick() {
    if (++ticks > context.config().timing().handshakeTicks()) {
      if (connection != null) {
        connection.close(Cause.SILENT, "handshake timed out");
      } else {
        onNoCallback();
      }
    }
  }

  long peer() {
    return peer;
  }

  boolean isOver() {
    return isOver;
  }

  long lookupMillis() {
    return lookupMillis;
  }

  /** Whether it waits for an answer from an address that may be out of date. */
  boolean isUnanswered() {
    return isConnecting && isOverdue && connection == null;
  }

  // ---- The direct connection --------------------------------------------------------------------

  @Override
  public void onResolved(List<InetAddress> found, long millis) {
    addresses = found;
    lookupMillis = millis;
    isConnecting = true;
    var unused = context.after(CALLBACK_AFTER_MILLIS, this::onOverdue);
  }

  private void onOverdue() {
    isOverdue = true;
    if (!isOver && isConnecting) {
      requestCallback();
    }
  }

  @Override
  public void onReached() {
    isConnecting = false;
    wasReached = true;
  }

  @Override
  public void onFailed(DisconnectReason reason) {
    if (reason.cause() == Cause.NOT_SECURED && !isOver) {
      finish(new Failed(reason, wasReached)); // a callback must not bypass the server's certificate
    } else {
      onDirectFailure(reason);
    }
  }

  private void onDirectFailure(DisconnectReason reason) {
    if (isOver || directFailure != null) {
      return;
    }
    isConnecting = false;
    directFailure = reason;
    ticks = 0;
    if (connection == null && !context.accepted().isAwaitedBy(this) && !requestCallback()) {
      onNoCallback();
    }
  }

  @Override
  public void onOpen(FrameConnection opened) {
    if (opened.meetsItself()) {
      opened.close(Cause.IO_ERROR, "no process is listening at the peer URL");
    } else if (isOver || connection != null) {
      opened.close(Cause.SUPERSEDED, "the peer has called back");
    } else {
      greet(opened, false);
    }
  }

  // ---- The callback -----------------------------------------------------------------------------

  private boolean requestCallback() {
    boolean carriesData = purpose == Hello.Purpose.RAFT || purpose == Hello.Purpose.SNAPSHOT;
    return carriesData && context.accepted().requestCallback(this, addresses);
  }

  /**
   * Whether a caller is where a direct connection would lead. A copy of the peer's data directory
   * on another host passes the handshake, and must not receive the peer's messages.
   */
  private boolean isAtPeerUrl(FrameConnection caller) {
    boolean verifiesNobody = context.config().tls().filter(TlsContexts::isSelfSigned).isPresent();
    boolean isSecure = verifiesNobody ? caller.isEncrypted() : caller.certificate().isPresent();
    return caller.comesFrom(addresses) && (isSecure || !PeerUrl.anySecure(urls));
  }

  void onCallback(FrameConnection caller) {
    if (connection == null && isAtPeerUrl(caller)) {
      caller.handTo(this);
      greet(caller, true);
    } else {
      caller.close(Cause.STRANGER, "the callback is not needed, or comes from another address");
      onNoCallback();
    }
  }

  /** No callback is expected any more. */
  void onNoCallback() {
    if (!isOver && connection == null && directFailure != null) {
      finish(new Failed(directFailure, wasReached));
    }
  }

  // ---- The handshake ----------------------------------------------------------------------------

  private void greet(FrameConnection opened, boolean callback) {
    connection = opened;
    isCallback = callback;
    ticks = 0;
    opened.send(FrameKind.HELLO, context.hello(peer, purpose));
  }

  @Override
  public void onFrame(FrameConnection from, FrameKind kind, ByteBuf body) throws FrameException {
    if (kind == FrameKind.REFUSAL) {
      finish(new Refused(Frames.parse(body, Refusal::parseFrom)));
    } else if (kind == FrameKind.WELCOME) {
      var welcome = Frames.parse(body, Welcome::parseFrom);
      var doubt = context.handshake().judge(welcome, peer);
      if (doubt.isPresent()) {
        finish(new Rejected(doubt.get()));
      } else {
        connection = null;
        finish(new Connected(from, welcome, isCallback));
      }
    } else {
      throw new FrameException("unexpected frame " + kind);
    }
  }

  @Override
  public void onWritable(FrameConnection unused) {}

  @Override
  public void onClosed(FrameConnection closed, DisconnectReason reason) {
    boolean wasCallback = isCallback && closed.equals(connection);
    if (closed.equals(connection)) {
      connection = null;
    }
    if (wasCallback) {
      onNoCallback();
    } else {
      onDirectFailure(reason);
    }
  }

  private void finish(Result result) {
    cancel();
    done.accept(result);
  }
}
