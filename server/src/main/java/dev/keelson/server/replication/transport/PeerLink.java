package dev.keelson.server.replication.transport;

import com.google.protobuf.MessageLite;
import dev.keelson.api.command.Capabilities;
import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Ping;
import dev.keelson.api.peer.Refusal;
import dev.keelson.api.peer.Welcome;
import dev.keelson.raft.Effect.ProposalRejection;
import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.cluster.version.Features;
import dev.keelson.server.health.Report;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Our way to one peer: a connection we dial, over which we send and never receive messages. Belongs
 * to the event loop, but for {@link #offer}, {@link #drainDirectly} and {@link #stats}.
 */
final class PeerLink implements FrameHandler {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPeerTransport.class);

  private final long peer;
  private final TransportContext context;
  private final PeerCounters counters;
  private final SendQueue sendQueue;
  private final AtomicBoolean overflowed = new AtomicBoolean();
  private final DialBackoff backoff;
  private final LinkLog log;
  private List<String> urls;
  private int attempts;
  private State state = new State.Closed();
  private int ticksInState;

  /** The connection broke, and it is not known yet whether the peer is there. */
  private boolean lost;

  /** The peer has refused the current connection permanently. */
  private boolean expelled;

  /** The connection that is being opened leads to a former address. */
  private boolean movedWhileDialling;

  /** Since when the connection stands, if it does. */
  private volatile long readySinceNanos;

  /** What the peer last told of itself on this connection. */
  private final PeerClock peerClock = new PeerClock();

  private volatile @Nullable Ping lastPong;

  /** The newest version that the peer speaks, once it is connected. */
  private volatile int spoken = ClusterVersion.AWAY;

  /** From the peer's last handshake. */
  private volatile Capabilities capabilities = Features.BASE;

  /** From the peer's last handshake. */
  private volatile boolean acceptsQueries;

  /** Whether messages are taken: the state as other threads may see it. */
  private volatile boolean ready;

  /** The version by which the peer claims to be at {@link #urls}; 0 if they are on record. */
  private volatile long claimedVersion;

  /** Of the connection that stands, if it has one. */
  private volatile @Nullable DirectWriter direct;

  private final Consumer<ByteBuf> encodeSmall = this::encodeSmall;

  private sealed interface State {
    record Resting(ScheduledFuture<?> retry, boolean refused) implements State {}

    record Dialling() implements State {}

    record Greeting(FrameConnection connection) implements State {}

    record Ready(FrameConnection connection) implements State {}

    record Closed() implements State {}
  }

  PeerLink(
      long peer,
      List<String> urls,
      long claimedVersion,
      TransportContext context,
      PeerCounters counters) {
    this.peer = peer;
    this.urls = urls;
    this.claimedVersion = claimedVersion;
    this.context = context;
    this.counters = counters;
    this.sendQueue = new SendQueue(context.config().maxOutboxBytes());
    this.backoff = new DialBackoff(context.config().timing(), context.random());
    this.log =
        new LinkLog(
            context.self().memberId(),
            peer,
            () -> Handshake.nameOf(peer, context.members().get(), this.urls),
            context.clock());
  }

  long peer() {
    return peer;
  }

  // ---- Any thread -------------------------------------------------------------------------------

  /** Takes the message for the next {@link #drain}, or drops it. */
  void offer(Message message) {
    if (!ready || isWithheld(message)) {
      counters.dropped(1);
      giveBack(message, ProposalRejection.NO_LEADER);
    } else if (!sendQueue.offer(message)) {
      counters.dropped(1);
      overflowed.set(true);
      giveBack(message, ProposalRejection.OVERLOADED);
    }
  }

  /** Writes small messages on this thread. Returns false if {@link #drain} has work left. */
  boolean drainDirectly() {
    if (overflowed.get()) {
      return false;
    }
    if (sendQueue.bytes() == 0) {
      return true;
    }
    var writer = direct;
    return writer != null && writer.tryWrite(encodeSmall) && sendQueue.bytes() == 0;
  }

  private void encodeSmall(ByteBuf out) {
    for (var message = sendQueue.peek(); message != null; message = sendQueue.peek()) {
      long bound = MessageCodec.boundOf(message);
      if (sendQueue.bytes() > out.writableBytes()
          || PeerLimits.objection(message, bound, capabilities, context.config()).isPresent()) {
        break;
      }
      sendQueue.remove(message);
      MessageCodec.write(message, out);
    }
    counters.sent(out.readableBytes());
  }

  /** A member that has just been elected may still be connected to an address that was claimed. */
  private boolean isWithheld(Message message) {
    long claimed = claimedVersion;
    return claimed != 0
        && message instanceof Message.AppendRequest
        && !context.listener().mayKnowMore(peer, claimed);
  }

  long claimedVersion() {
    return claimedVersion;
  }

  /**
   * Rejects proposals that never left this process, in the name of the peer: they are offered again
   * when there is a way to a leader, or refused as by one that is overloaded.
   */
  private void giveBack(Message message, ProposalRejection reason) {
    if (message
        instanceof Message.ForwardProposals(var from, var unused, var term, var proposals)) {
      var ids = proposals.stream().map(Proposal::id).toList();
      context.listener().onMessage(new Message.ForwardRejected(peer, from, term, ids, reason));
    }
  }

  /** How long the connection has stood without a break; negative if there is none. */
  long readyNanos() {
    return ready ? context.clock().nanoTime() - readySinceNanos : -1;
  }

  /** The peer's wall clock now; empty without a connection. */
  OptionalLong epochMillis() {
    return ready ? peerClock.at(context.clock().nanoTime()) : OptionalLong.empty();
  }

  /** Empty without a connection, and until the peer has responded on it. */
  Optional<Report> report() {
    var pong = lastPong;
    return ready && pong != null
        ? Optional.of(new Report(pong, (context.clock().nanoTime() - pong.getStamp()) / 1_000_000))
        : Optional.empty();
  }

  /** The newest version that the peer speaks; {@link ClusterVersion#AWAY} without a connection. */
  int spoken() {
    return ready ? spoken : ClusterVersion.AWAY;
  }

  /** What the peer supports; empty without a connection. */
  Optional<Capabilities> capabilities() {
    return ready ? Optional.of(capabilities) : Optional.empty();
  }

  boolean acceptsQueries() {
    return ready && acceptsQueries;
  }

  PeerStats stats() {
    return counters.snapshot(peer, ready, sendQueue.bytes());
  }

  // ---- The event loop ---------------------------------------------------------------------------

  void open() {
    dial();
  }

  void close() {
    var before = state;
    become(new State.Closed());
    switch (before) {
      case State.Resting(var retry, var unused) -> retry.cancel(false);
      case State.Greeting(var connection) -> connection.close(Cause.SHUT_DOWN, "");
      case State.Ready(var connection) -> connection.close(Cause.SHUT_DOWN, "");
      case State.Dialling unused -> {}
      case State.Closed unused -> {}
    }
  }

  /** The member may have moved. */
  void moveTo(List<String> newUrls, long newClaimedVersion) {
    if (!urls.equals(newUrls)) {
      urls = newUrls;
      switch (state) {
        case State.Greeting(var connection) ->
            connection.close(Cause.MEMBER_CHANGED, "the peer URL changed");
        case State.Ready(var connection) ->
            connection.close(Cause.MEMBER_CHANGED, "the peer URL changed");
        case State.Dialling unused -> movedWhileDialling = true;
        case State.Resting unused -> {}
        case State.Closed unused -> {}
      }
      hurry();
    }
    claimedVersion = newClaimedVersion;
  }

  /** The peer is likely to be up: no use in waiting. */
  void hurry() {
    if (state instanceof State.Resting(var retry, var refused) && !refused) {
      retry.cancel(false);
      dial();
    }
  }

  /** Writes all that was offered and has room. */
  void drain() {
    if (!(state instanceof State.Ready(var connection))) {
      return;
    }
    if (overflowed.getAndSet(false)) {
      context.listener().onOverflow(peer);
    }
    connection.exclusively(() -> writeQueued(connection));
    connection.flush();
  }

  private void writeQueued(FrameConnection connection) {
    var pack = new FramePack(connection);
    for (var message = sendQueue.poll(connection.isWritable());
        message != null;
        message = sendQueue.poll(connection.isWritable())) {
      long bound = MessageCodec.boundOf(message);
      var objection = PeerLimits.objection(message, bound, capabilities, context.config());
      if (objection.isPresent()) {
        dropUnsupported(message, objection.get());
      } else {
        pack.add(message, bound + sendQueue.bytes());
      }
    }
    pack.push();
    counters.sent(pack.bytes());
  }

  /** Sends a frame at once, or drops it: its sender repeats it. */
  void send(FrameKind kind, MessageLite body) {
    if (state instanceof State.Ready(var connection) && connection.isWritable()) {
      connection.send(kind, body);
      counters.sent(Frames.HEADER_BYTES + Frames.KIND_BYTES + (long) body.getSerializedSize());
    } else {
      counters.dropped(1);
    }
  }

  void tick() {
    ticksInState++;
    var timing = context.config().timing();
    switch (state) {
      case State.Greeting(var connection) -> {
        if (ticksInState > timing.handshakeTicks()) {
          connection.close(Cause.SILENT, "handshake timed out");
        }
      }
      case State.Ready(var connection) -> {
        backoff.succeeded(); // the connection has lived for a tick: no loop of quick failures
        if (connection.isSilent(timing.silentTicks())) {
          connection.close(Cause.SILENT, "ping timed out");
        } else {
          ping(connection);
        }
      }
      case State.Resting unused -> {}
      case State.Dialling unused -> {}
      case State.Closed unused -> {}
    }
  }

  private void dial() {
    become(new State.Dialling());
    movedWhileDialling = false;
    context.dialler().dial(urls, attempts++, this, this::onDialFailed);
  }

  private void onDialFailed(DisconnectReason reason) {
    if (state instanceof State.Dialling) {
      if (reason.cause() == Cause.NOT_SECURED) {
        log.notSecured(reason.detail());
      } else {
        log.notReached(reason.detail());
      }
      if (lost && reason.cause() == Cause.NOBODY_LISTENS) {
        lost = false;
        context.listener().onGone(peer);
      }
      rest(false);
    }
  }

  @Override
  public void onOpen(FrameConnection connection) {
    if (!(state instanceof State.Dialling)) {
      connection.close(Cause.SHUT_DOWN, "");
      return;
    }
    become(new State.Greeting(connection));
    if (movedWhileDialling) {
      connection.close(Cause.MEMBER_CHANGED, "the peer URL changed");
      return;
    }
    if (connection.meetsItself()) {
      connection.close(Cause.IO_ERROR, "no process is listening at the peer URL");
      return;
    }
    connection.send(FrameKind.HELLO, context.hello(peer, Hello.Purpose.RAFT));
  }

  @Override
  public void onFrame(FrameConnection connection, FrameKind kind, ByteBuf body)
      throws FrameException {
    switch (state) {
      case State.Greeting unused when kind == FrameKind.WELCOME ->
          onWelcome(connection, Frames.parse(body, Welcome::parseFrom));
      case State.Greeting unused when kind == FrameKind.REFUSAL ->
          onRefusal(connection, Frames.parse(body, Refusal::parseFrom));
      case State.Ready unused when kind == FrameKind.PONG ->
          onPong(Frames.parse(body, Ping::parseFrom));
      default -> throw new FrameException("unexpected frame " + kind);
    }
  }

  private void onPong(Ping pong) {
    counters.roundTrip(context.clock().nanoTime() - pong.getStamp());
    lastPong = pong;
    peerClock.update(pong, context.clock().nanoTime());
  }

  private void onWelcome(FrameConnection connection, Welcome welcome) {
    var doubt = context.handshake().judge(welcome, peer);
    if (doubt.isPresent()) {
      log.rejected(doubt.get());
      connection.close(Cause.REFUSED, doubt.get().getDetail());
      return;
    }
    forgetQueued(); // what slipped in while the last connection broke
    become(new State.Ready(connection));
    readySinceNanos = context.clock().nanoTime();
    lastPong = null;
    peerClock.reset();
    spoken = Handshake.spokenBy(welcome.getSpeaks());
    capabilities = welcome.getCapabilities();
    acceptsQueries = welcome.getAcceptsQueries();
    direct = connection.writeDirectly();
    ready = true;
    lost = false;
    log.connected(connection.remote(), welcome.getServerVersion());
    ping(connection);
    context.listener().onConnected(peer);
  }

  private void onRefusal(FrameConnection connection, Refusal refusal) {
    log.refused(refusal);
    expelled = Handshake.isFinal(refusal);
    connection.close(Cause.REFUSED, refusal.getDetail());
    if (claimedVersion != 0 && !context.members().get().hasOnlyFounder(context.self().memberId())) {
      return; // only a member on record can end this one, if there is any
    }
    switch (refusal.getReason()) {
      case REMOVED -> context.listener().onExpelled(peer, urls, false, refusal.getDetail());
      case REPLACED -> context.listener().onExpelled(peer, urls, true, refusal.getDetail());
      case PROTOCOL_VERSION,
          CLUSTER_ID,
          WRONG_ADDRESSEE,
          UNKNOWN_SENDER,
          REASON_UNSPECIFIED,
          UNRECOGNIZED -> {}
    }
  }

  @Override
  public void onWritable(FrameConnection connection) {
    drain();
  }

  @Override
  public void onClosed(FrameConnection connection, DisconnectReason reason) {
    boolean refused = reason.cause() == Cause.REFUSED;
    switch (state) {
      case State.Ready unused -> {
        ready = false;
        counters.disconnected();
        forgetQueued();
        log.lost(reason);
        context.listener().onDisconnected(peer);
        lost = true;
        rest(refused);
      }
      case State.Greeting unused -> {
        if (reason.cause() == Cause.BAD_FRAME) {
          log.notUnderstood(reason.detail());
        } else if (reason.cause() == Cause.NOT_SECURED) {
          log.notSecured(reason.detail());
        } else if (!refused) {
          log.notReached(reason.cause() + ": " + reason.detail());
        }
        rest(refused);
      }
      case State.Closed unused -> ready = false;
      case State.Resting unused -> {}
      case State.Dialling unused -> {}
    }
  }

  /** Drops what was not sent; proposals are given back. */
  private void forgetQueued() {
    var left = sendQueue.clear();
    counters.dropped(left.size());
    left.forEach(message -> giveBack(message, ProposalRejection.NO_LEADER));
  }

  private void rest(boolean refused) {
    // After any other refusal, the peer may restart empty, and must then hear of its cluster soon.
    long millis = backoff.nextMillis(expelled);
    expelled = false;
    var retry = context.after(millis, this::dial);
    become(new State.Resting(retry, refused));
  }

  private void become(State next) {
    state = next;
    ticksInState = 0;
  }

  void ping() {
    if (state instanceof State.Ready(var connection) && connection.isWritable()) {
      ping(connection);
    }
  }

  private void ping(FrameConnection connection) {
    connection.send(FrameKind.PING, Ping.newBuilder().setStamp(context.clock().nanoTime()).build());
  }

  private void dropUnsupported(Message message, PeerLimits.Objection objection) {
    counters.dropped(1);
    context
        .limiter()
        .admit("unsupported by " + Handshake.hex(peer))
        .ifPresent(
            suppressed ->
                LOG.error(
                    "{} member={} peer={} kind={} suppressed={}: {}",
                    objection.problem(),
                    Handshake.hex(context.self().memberId()),
                    Handshake.hex(peer),
                    message.getClass().getSimpleName(),
                    suppressed,
                    objection.detail()));
  }
}
