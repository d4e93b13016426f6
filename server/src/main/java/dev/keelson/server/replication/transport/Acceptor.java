package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Refusal;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The connections that peers have dialled, at most one a peer. Belongs to the event loop. */
final class Acceptor {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPeerTransport.class);

  /** A refused peer dials again twice a second, possibly for days. */
  private static final Duration REFUSAL_LOG_INTERVAL = Duration.ofSeconds(10);

  /** Far above any cluster; a flood of connections ends here. */
  private static final int MAX_CONNECTIONS = 256;

  private final TransportContext context;
  private final LongFunction<PeerCounters> counters;
  private final LongFunction<Optional<PeerLink>> links;
  private final PeerClaims claims;
  private final Map<InboundPeer, FrameConnection> inbound = new LinkedHashMap<>();

  Acceptor(
      TransportContext context,
      LongFunction<PeerCounters> counters,
      LongFunction<Optional<PeerLink>> links,
      PeerClaims claims) {
    this.context = context;
    this.counters = counters;
    this.links = links;
    this.claims = claims;
  }

  PeerCounters countersOf(long peer) {
    return counters.apply(peer);
  }

  void tick() {
    List.copyOf(inbound.entrySet()).forEach(entry -> entry.getKey().tick(entry.getValue()));
  }

  /** The member was removed: its messages are not taken any more. */
  void dismiss(long peer) {
    closeAll(one -> one.isFrom(peer), Cause.MEMBER_CHANGED, "no longer a member");
  }

  /** This member stands aside. */
  void dismissAll() {
    closeAll(unused -> true, Cause.SHUT_DOWN, "this member has suspended peer traffic");
  }

  void close() {
    List.copyOf(inbound.values()).forEach(connection -> connection.close(Cause.SHUT_DOWN, ""));
  }

  void opened(InboundPeer handler, FrameConnection connection) {
    inbound.put(handler, connection);
    if (inbound.size() > MAX_CONNECTIONS) {
      connection.close(Cause.STRANGER, "more than " + MAX_CONNECTIONS + " connections");
    }
  }

  /** A peer that dials anew has given the old connection up, whether or not we have noticed. */
  void supersede(long peer, Hello.Purpose purpose) {
    closeAll(
        one -> one.isFrom(peer, purpose), Cause.SUPERSEDED, "the peer opened a new connection");
  }

  void welcomed(Hello hello) {
    var members = context.members().get();
    if (Handshake.mayHaveBeenAdded(hello, members) || Handshake.hasMoved(hello, members)) {
      claims.add(hello);
    } else {
      claims.remove(hello.getFromMember());
    }
    links.apply(hello.getFromMember()).ifPresent(PeerLink::onAccepted);
  }

  /** The peer's Raft connection has ended. */
  void lost(long peer, DisconnectReason reason) {
    links.apply(peer).ifPresent(link -> link.onAcceptedClosed(reason));
  }

  /** The connection now has another handler. */
  void release(InboundPeer handler) {
    inbound.remove(handler);
  }

  void refused(FrameConnection connection, Hello hello, Refusal refusal) {
    var members = context.members().get();
    long self = context.self().memberId();
    long from = hello.getFromMember();
    // A founder that lost its data knows no peers. It calls back to learn what became of its id.
    if (refusal.getReason() == Refusal.Reason.WRONG_ADDRESSEE
        && members.hasOnlyFounder(self)
        && Handshake.mayHaveBeenAdded(hello, members)
        && new CallerCheck(context, connection.certificate()).faultAtClaimedUrls(hello).isEmpty()) {
      claims.add(hello);
    }
    boolean isPartOfRejoin =
        Lineage.areRelated(hello.getToMember(), self)
            || (refusal.getReason() == Refusal.Reason.UNKNOWN_SENDER
                && members.find(from).isEmpty()
                && !Lineage.relatives(members, from).isEmpty());
    String reason = Handshake.nameOf(refusal.getReason());
    context
        .limiter()
        .admit("refused " + reason, REFUSAL_LOG_INTERVAL)
        .ifPresent(
            suppressed ->
                LOG.atLevel(isPartOfRejoin ? Level.INFO : Level.WARN)
                    .log(
                        "rejected peer connection member={} peer={} name={} remote={} reason={}"
                            + " detail=\"{}\" suppressed={}",
                        Handshake.hex(self),
                        Handshake.hex(from),
                        Handshake.nameOf(from, members, hello.getPeerUrlsList()),
                        connection.remote(),
                        reason,
                        refusal.getDetail(),
                        suppressed));
  }

  void closed(InboundPeer handler, FrameConnection connection, DisconnectReason reason) {
    inbound.remove(handler);
    if (reason.cause() != Cause.BAD_FRAME) {
      return;
    }
    context
        .limiter()
        .admit("bad frame")
        .ifPresent(
            suppressed ->
                LOG.warn(
                    "peer connection closed member={} remote={} reason={} detail=\"{}\""
                        + " suppressed={}",
                    Handshake.hex(context.self().memberId()),
                    connection.remote(),
                    reason.cause(),
                    reason.detail(),
                    suppressed));
  }

  private void closeAll(Predicate<InboundPeer> which, Cause cause, String detail) {
    List.copyOf(inbound.entrySet()).stream()
        .filter(entry -> which.test(entry.getKey()))
        .forEach(entry -> entry.getValue().close(cause, detail));
  }
}
