package dev.keelson.server.replication.transport;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import dev.keelson.api.command.Capabilities;
import dev.keelson.api.peer.CallbackRequest;
import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Ping;
import dev.keelson.api.peer.Refusal;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Our way to one peer: a connection that we dial. It carries our data and the peer's control
 * messages, and the connection that the peer dials does the reverse (ADR 38). Belongs to the event
 * loop, but for {@link #offer}, {@link #drainDirectly} and {@link #stats}.
 */
final class PeerLink implements FrameHandler {
  /** Between two checks whether a blocked direction works again. */
  private static final int PROBE_TICKS = 3;

  private static final int MAX_CONTROL_QUERY_BYTES = 64 << 10;

  private final long peer;
  private final TransportContext context;
  private final PeerCounters counters;
  private final Callbacks callbacks;
  private final Outbox outbox;
  private final AtomicBoolean overflowed = new AtomicBoolean();
  private final DialBackoff backoff;
  private final LinkLog log;
  private List<String> urls;
  private int attempts;
  private State state = new State.Closed();

  /** The peer's process, from its last handshake. */
  private long process;

  /** The connection that the same process has dialled. */
  private @Nullable FrameConnection accepted;

  /** This member has accepted that process, and has not sent it away since. */
  private boolean isAdmitted;

  /** The connection is a callback, and no direct attempt has succeeded since. */
  private boolean needsProbe;

  private @Nullable Dial probe;
  private int ticksUntilProbe;

  /** The connection broke, and it is not known yet whether the peer is there. */
  private boolean lost;

  /** Since when the connection stands, if it does. */
  private volatile long readySinceNanos;

  /** What the peer last told of itself on this connection. */
  private final PeerClock peerClock = new PeerClock();

  private volatile @Nullable Ping lastPong;
  private volatile boolean isSending;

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

  private sealed interface State {
    record Resting(ScheduledFuture<?> retry, boolean refused) implements State {}

    record Dialling(Dial dial) implements State {}

    record Ready(FrameConnection connection) implements State {}

    record Closed() implements State {}
  }

  PeerLink(
      long peer,
      List<String> urls,
      long claimedVersion,
      TransportContext context,
      PeerCounters counters,
      Callbacks callbacks) {
    this.callbacks = callbacks;
    this.peer = peer;
    this.urls = urls;
    this.claimedVersion = claimedVersion;
    this.context = context;
    this.counters = counters;
    this.outbox = new Outbox(peer, context, counters, () -> capabilities);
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
    } else if (!outbox.offer(message)) {
      counters.dropped(1);
      overflowed.set(true);
      giveBack(message, ProposalRejection.OVERLOADED);
    }
  }

  /** Writes small messages on this thread. Returns false if {@link #drain} has work left. */
  boolean drainDirectly() {
    return !overflowed.get() && outbox.drainDirectly();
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
        ? Optional.of(
            new Report(pong, (context.clock().nanoTime() - pong.getStamp()) / 1_000_000, isSending))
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
    return counters.snapshot(peer, ready, outbox.bytes(), log.problems());
  }

  // ---- The event loop ---------------------------------------------------------------------------

  void open() {
    dial();
  }

  void close() {
    var before = state;
    state = new State.Closed();
    stopProbing();
    switch (before) {
      case State.Resting(var retry, var unused) -> retry.cancel(false);
      case State.Dialling(var dial) -> dial.cancel();
      case State.Ready(var connection) -> connection.close(Cause.SHUT_DOWN, "");
      case State.Closed unused -> {}
    }
  }

  /** The member may have moved. */
  void moveTo(List<String> newUrls, long newClaimedVersion) {
    if (!urls.equals(newUrls)) {
      urls = newUrls;
      if (state instanceof State.Ready(var connection)) {
        connection.close(Cause.MEMBER_CHANGED, "the peer URL changed");
      }
      hurry(unused -> true);
    }
    claimedVersion = newClaimedVersion;
  }

  /** The peer has connected to us, so it is up. */
  void onAccepted() {
    chooseConnections();
    hurry(Dial::isUnanswered);
  }

  void onAcceptedClosed(DisconnectReason reason) {
    // The last messages of a peer that stops may arrive after the end of its other connection.
    isAdmitted &= reason.cause() == Cause.CLOSED_BY_PEER;
    log.callerLeft();
    chooseConnections();
  }

  private void hurry(Predicate<Dial> isOutdated) {
    if (state instanceof State.Resting(var retry, var refused) && !refused) {
      retry.cancel(false);
      dial();
    } else if (state instanceof State.Dialling(var dial) && isOutdated.test(dial)) {
      dial.cancel();
      dial();
    }
  }

  private void chooseConnections() {
    if (state instanceof State.Ready(var connection)) {
      accepted = context.accepted().from(peer, process);
      isAdmitted |= accepted != null;
      outbox.sendOver(forControl(connection), connection);
    }
  }

  private FrameConnection forControl(FrameConnection dialled) {
    return accepted == null ? dialled : accepted;
  }

  /** Writes all that was offered and has room. */
  void drain() {
    if (state instanceof State.Ready) {
      if (overflowed.getAndSet(false)) {
        context.listener().onOverflow(peer);
      }
      outbox.drain();
    }
  }

  /** Sends a frame at once, or drops it: its sender repeats it. */
  void send(FrameKind kind, MessageLite body) {
    if (state instanceof State.Ready(var dialled)) {
      // The response to a query can be large.
      var connection =
          kind == FrameKind.QUERY && body.getSerializedSize() > MAX_CONTROL_QUERY_BYTES
              ? dialled
              : forControl(dialled);
      if (connection.isWritable()) {
        connection.send(kind, body);
        counters.sent(Frames.HEADER_BYTES + Frames.KIND_BYTES + (long) body.getSerializedSize());
        return;
      }
    }
    counters.dropped(1);
  }

  void tick() {
    if (state instanceof State.Dialling(var dial)) {
      dial.tick();
    } else if (state instanceof State.Ready(var connection)) {
      backoff.succeeded(); // the connection has lived for a tick: no loop of quick failures
      if (connection.isSilent(context.config().timing().silentTicks())) {
        connection.close(Cause.SILENT, "ping timed out");
      } else {
        pingBoth(connection);
        probeIfDue();
      }
    }
  }

  private void dial() {
    var dial = new Dial(context, peer, urls, Hello.Purpose.RAFT, this::onDialled);
    state = new State.Dialling(dial);
    dial.start(attempts++);
  }

  private void onDialled(Dial.Result result) {
    if (state instanceof State.Dialling(var dial)) {
      log.dialled(result, dial.lookupMillis(), context.accepted().remoteOf(peer), false);
    }
    switch (result) {
      case Dial.Connected connected -> onConnected(connected);
      case Dial.Refused(var refusal) -> onRefusal(refusal);
      case Dial.Rejected unused -> rest(true, false);
      case Dial.Failed failed -> {
        if (lost && failed.reason().cause() == Cause.NOBODY_LISTENS) {
          lost = false;
          context.listener().onGone(peer);
        }
        rest(false, false);
      }
    }
  }

  /** The callback stays in use even if the probe succeeds, because a switch would lose messages. */
  private void probeIfDue() {
    if (probe != null) {
      probe.tick();
    } else if (needsProbe && --ticksUntilProbe <= 0) {
      probe = new Dial(context, peer, urls, Hello.Purpose.PROBE, this::onProbed);
      probe.start(attempts++);
    }
  }

  private void onProbed(Dial.Result result) {
    long lookupMillis = requireNonNull(probe).lookupMillis();
    probe = null;
    ticksUntilProbe = PROBE_TICKS;
    log.dialled(result, lookupMillis, context.accepted().remoteOf(peer), true);
    if (result instanceof Dial.Connected connected) {
      needsProbe = false;
      connected.connection().close(Cause.SHUT_DOWN, "");
      if (connected.welcome().getProcess() != process
          && state instanceof State.Ready(var callback)) {
        callback.close(Cause.SUPERSEDED, "another process answers at the peer URL");
      }
    }
  }

  private void stopProbing() {
    if (probe != null) {
      probe.cancel();
      probe = null;
    }
  }

  @Override
  public void onOpen(FrameConnection connection) {}

  @Override
  public void onFrame(FrameConnection connection, FrameKind kind, ByteBuf body)
      throws FrameException {
    if (kind == FrameKind.PONG) {
      onPong(Frames.parse(body, Ping::parseFrom));
    } else if (kind == FrameKind.CALLBACK_REQUEST) {
      // The last attempt has found an address that works.
      callbacks.open(peer, urls, attempts - 1, Frames.parse(body, CallbackRequest::parseFrom));
    } else if (kind == FrameKind.PING) {
      if (accepted != null) {
        var ping = Frames.parse(body, Ping::parseFrom);
        accepted.send(FrameKind.PONG, context.presence().pong(ping, accepted));
      }
    } else if (isAdmitted) {
      context.deliver(peer, counters, kind, body);
    }
  }

  /** A ping that has waited behind data is answered too late to count. */
  private void onPong(Ping pong) {
    var last = lastPong;
    if (last == null || pong.getStamp() - last.getStamp() > 0) {
      counters.roundTrip(context.clock().nanoTime() - pong.getStamp());
      isSending = accepted != null && accepted.isReceiving();
      lastPong = pong;
      peerClock.update(pong, context.clock().nanoTime());
    }
  }

  private void onConnected(Dial.Connected connected) {
    var connection = connected.connection();
    var welcome = connected.welcome();
    connection.handTo(this);
    connection.allowFrames(context.config().maxFrameBytes());
    forgetQueued(); // what slipped in while the last connection broke
    state = new State.Ready(connection);
    readySinceNanos = context.clock().nanoTime();
    lastPong = null;
    peerClock.reset();
    spoken = Handshake.spokenBy(welcome.getSpeaks());
    capabilities = welcome.getCapabilities();
    acceptsQueries = welcome.getAcceptsQueries();
    process = welcome.getProcess();
    needsProbe = connected.isCallback();
    ticksUntilProbe = 0;
    chooseConnections();
    ready = true;
    lost = false;
    pingBoth(connection);
    context.listener().onConnected(peer);
  }

  private void onRefusal(Refusal refusal) {
    rest(true, Handshake.isFinal(refusal));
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
    ready = false;
    accepted = null;
    isAdmitted = false;
    if (state instanceof State.Ready) {
      stopProbing();
      counters.disconnected();
      forgetQueued();
      log.lost(reason);
      context.listener().onDisconnected(peer);
      lost = true;
      rest(false, false);
    }
  }

  /** Drops what was not sent; proposals are given back. */
  private void forgetQueued() {
    var left = outbox.clear();
    counters.dropped(left.size());
    left.forEach(message -> giveBack(message, ProposalRejection.NO_LEADER));
  }

  private void rest(boolean refused, boolean expelled) {
    // After any other refusal, the peer may restart empty, and must then hear of its cluster soon.
    var retry = context.after(backoff.nextMillis(expelled), this::dial);
    state = new State.Resting(retry, refused);
  }

  /** Asks for a fresh report. */
  void ping() {
    if (state instanceof State.Ready(var connection) && forControl(connection).isWritable()) {
      forControl(connection).send(FrameKind.PING, newPing());
    }
  }

  /** Each connection must show that it works. */
  private void pingBoth(FrameConnection dialled) {
    var ping = newPing();
    var control = accepted;
    dialled.send(FrameKind.PING, ping);
    if (control != null) {
      control.send(FrameKind.PING, ping);
    }
  }

  private Ping newPing() {
    return Ping.newBuilder().setStamp(context.clock().nanoTime()).build();
  }
}
