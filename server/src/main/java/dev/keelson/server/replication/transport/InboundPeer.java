package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.MembersAnswer;
import dev.keelson.api.peer.MembersRequest;
import dev.keelson.api.peer.Ping;
import dev.keelson.server.cluster.MemberTableCodec;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * A connection that another process dialled: unknown first, then a peer that sends us messages.
 * Belongs to the event loop.
 */
final class InboundPeer implements FrameHandler {
  private final TransportContext context;
  private final Acceptor acceptor;
  private final SnapshotReceptions snapshots;
  private final FirstContacts firstContacts;
  private final Executor readThread;
  private State state = new State.Unknown();
  private Hello.Purpose purpose = Hello.Purpose.PURPOSE_UNSPECIFIED;
  private int ticks;

  private sealed interface State {
    record Unknown() implements State {}

    /** Its disk is being remembered. */
    record FirstContact() implements State {}

    record Peer(long id, PeerCounters counters) implements State {}

    record Sender(long id, SnapshotReceptions.Reception reception) implements State {}

    record Fetcher(long id, RepairConnection repair) implements State {}
  }

  InboundPeer(
      TransportContext context,
      Acceptor acceptor,
      SnapshotReceptions snapshots,
      FirstContacts firstContacts,
      Executor readThread) {
    this.readThread = readThread;
    this.context = context;
    this.acceptor = acceptor;
    this.snapshots = snapshots;
    this.firstContacts = firstContacts;
  }

  /** Whether this is a connection of that peer. */
  boolean isFrom(long peer) {
    return switch (state) {
      case State.Unknown unused -> false;
      case State.FirstContact unused -> false;
      case State.Peer(var id, var unused) -> id == peer;
      case State.Sender(var id, var unused) -> id == peer;
      case State.Fetcher(var id, var unused) -> id == peer;
    };
  }

  /** Whether a connection of the peer for this purpose takes the place of this one. */
  boolean isFrom(long peer, Hello.Purpose purpose) {
    return isFrom(peer) && this.purpose == purpose;
  }

  @Override
  public void onOpen(FrameConnection connection) {
    acceptor.opened(this, connection);
  }

  void tick(FrameConnection connection) {
    ticks++;
    switch (state) {
      case State.Unknown unused -> closeIfHandshakeIsLate(connection);
      case State.FirstContact unused -> closeIfHandshakeIsLate(connection);
      case State.Peer unused -> closeIfSilent(connection);
      case State.Fetcher(var unused, var repair) -> repair.tick();
      case State.Sender(var unused, var reception) -> {
        reception.tick();
        closeIfSilent(connection);
      }
    }
  }

  private void closeIfHandshakeIsLate(FrameConnection connection) {
    if (ticks > context.config().timing().handshakeTicks()) {
      connection.close(Cause.SILENT, "handshake timed out");
    }
  }

  private void closeIfSilent(FrameConnection connection) {
    if (connection.isSilent(context.config().timing().silentTicks())) {
      connection.close(Cause.SILENT, "timed out waiting for a ping");
    }
  }

  @Override
  public void onFrame(FrameConnection connection, FrameKind kind, ByteBuf body) throws IOException {
    switch (state) {
      case State.Unknown unused -> {
        if (kind == FrameKind.MEMBERS_REQUEST) {
          onMembersRequest(connection, Frames.parse(body, MembersRequest::parseFrom));
          return;
        }
        if (kind != FrameKind.HELLO) {
          throw new FrameException("the first frame is " + kind + ", not HELLO");
        }
        onHello(connection, Frames.parse(body, Hello::parseFrom));
      }
      case State.FirstContact unused -> {
        if (kind != FrameKind.PING) {
          throw new FrameException("frame " + kind + " before the handshake completed");
        }
      }
      case State.Peer(var peer, var counters) -> {
        if (kind == FrameKind.PING) {
          var ping = Frames.parse(body, Ping::parseFrom);
          connection.send(FrameKind.PONG, context.presence().pong(ping, connection));
        } else {
          context.deliver(peer, counters, kind, body);
        }
      }
      case State.Sender(var unused, var reception) -> reception.onFrame(kind, body);
      case State.Fetcher(var unused, var repair) -> repair.onFrame(kind, body);
    }
  }

  /** From a process that wants to join, or to know whether it has been a member before. */
  private void onMembersRequest(FrameConnection connection, MembersRequest request)
      throws FrameException {
    if (request.getMagic() != Handshake.MAGIC) {
      throw new FrameException("invalid magic number: " + Integer.toHexString(request.getMagic()));
    }
    Optional<NotReadyReason> waitsFor =
        request.hasReturning() ? onReturning(connection, request) : context.listener().health();
    var members = firstContacts.disks().membersAsMet();
    connection.send(
        FrameKind.MEMBERS_ANSWER,
        MembersAnswer.newBuilder()
            .setMember(context.self().memberId())
            .setTable(MemberTableCodec.encode(members))
            .setVersion(members.version())
            .setTermLeader(context.listener().termLeader())
            .setSnapshotIndex(context.listener().snapshotIndex())
            .setWaitsFor(waitsFor.map(NotReadyReason::text).orElse(""))
            .setWaitsForCode(waitsFor.map(reason -> reason.code().id()).orElse(""))
            .build());
    connection.close(Cause.STRANGER, "answered");
  }

  private Optional<NotReadyReason> onReturning(FrameConnection connection, MembersRequest request)
      throws FrameException {
    var process =
        new Returning(MemberTableCodec.decode(request.getReturning()), request.getLostList());
    if (!process.isWhole()) {
      throw new FrameException("the rejoin request lacks a member ID, disk ID, name or peer URL");
    }
    return new CallerCheck(context, connection.certificate())
        .faultAsFormer(process, context.members().get())
        .map(NotReadyReason.Code.WRONG_CERTIFICATE::with)
        .or(() -> context.listener().onReturning(process));
  }

  private void onHello(FrameConnection connection, Hello hello) throws FrameException {
    if (isRefused(connection, hello)) {
      return;
    }
    if (context.presence().isSuspended()) {
      connection.close(
          Cause.SHUT_DOWN, "this member has suspended peer traffic"); // no refusal: try again soon
      return;
    }
    if (context.handshake().isFirst(hello)) {
      state = new State.FirstContact();
      firstContacts.make(hello, () -> onRemembered(connection, hello));
    } else {
      welcome(connection, hello);
    }
  }

  /** Of two disks that called at once, one has come too late; or there was no room for it. */
  private void onRemembered(FrameConnection connection, Hello hello) {
    if (!connection.isOpen()) {
      return;
    }
    try {
      if (context.handshake().isFirst(hello)) {
        connection.close(Cause.STRANGER, "failed to record the peer's identity");
      } else if (!isRefused(connection, hello)) {
        welcome(connection, hello);
      }
    } catch (FrameException e) {
      connection.close(Cause.BAD_FRAME, String.valueOf(e.getMessage()));
    }
  }

  private boolean isRefused(FrameConnection connection, Hello hello) throws FrameException {
    var members = context.members().get();
    var caller = new CallerCheck(context, connection.certificate());
    var refusal = context.handshake().judge(hello, members).or(() -> caller.judge(hello, members));
    if (refusal.isEmpty()) {
      return false;
    }
    connection.send(FrameKind.REFUSAL, refusal.get());
    acceptor.refused(connection, hello, refusal.get());
    connection.close(Cause.STRANGER, refusal.get().getDetail());
    return true;
  }

  private void welcome(FrameConnection connection, Hello hello) throws FrameException {
    long peer = hello.getFromMember();
    acceptor.supersede(peer, hello.getPurpose());
    purpose = hello.getPurpose();
    state =
        switch (hello.getPurpose()) {
          case RAFT -> new State.Peer(peer, acceptor.countersOf(peer));
          case SNAPSHOT -> new State.Sender(peer, snapshots.new Reception(connection, peer));
          case REPAIR ->
              new State.Fetcher(peer, new RepairConnection(context, readThread, connection, peer));
          case CALLBACK, PROBE -> new State.Unknown();
          case PURPOSE_UNSPECIFIED, UNRECOGNIZED ->
              throw new FrameException("unknown connection purpose");
        };
    connection.allowFrames(context.config().maxFrameBytes());
    connection.send(FrameKind.WELCOME, context.handshake().welcome());
    if (!connection.isOpen()) {
      return;
    }
    if (state instanceof State.Fetcher(var unused, var repair)) {
      context.listener().onRepairRequest(peer, repair);
    } else if (purpose == Hello.Purpose.PROBE) {
      connection.close(Cause.STRANGER, "answered");
    } else if (purpose == Hello.Purpose.CALLBACK) {
      acceptor.release(this);
      context.accepted().onCallback(peer, connection);
    } else {
      if (purpose == Hello.Purpose.RAFT) {
        context.accepted().add(connection, hello);
      }
      acceptor.welcomed(hello);
    }
  }

  @Override
  public void onWritable(FrameConnection connection) {
    if (state instanceof State.Fetcher(var unused, var repair)) {
      repair.onWritable();
    }
  }

  @Override
  public void onClosed(FrameConnection connection, DisconnectReason reason) {
    if (state instanceof State.Fetcher(var unused, var repair)) {
      repair.onClosed(reason);
    } else if (state instanceof State.Peer(var peer, var unused)) {
      context.accepted().remove(peer);
      acceptor.lost(peer, reason);
    }
    acceptor.closed(this, connection, reason);
  }
}
