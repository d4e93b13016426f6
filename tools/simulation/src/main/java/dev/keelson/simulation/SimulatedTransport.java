package dev.keelson.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.peer.Ping;
import dev.keelson.raft.Effect;
import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import dev.keelson.server.datadir.PeerIncarnations;
import dev.keelson.server.health.Report;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.PeerFrames;
import dev.keelson.server.replication.transport.TransferListener;
import dev.keelson.server.replication.transport.TransportConfig;
import dev.keelson.storage.snapshot.SnapshotSource;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The messages that one process of a member sends, in production's wire format. */
final class SimulatedTransport implements MemberTransport {
  private static final long DIAL_NANOS = 1_000_000_000;

  /** How long a wiped founder may run before its peers dial again. */
  private static final long DIAL_PAUSE_NANOS =
      TransportConfig.Timing.defaults().longestRetry().toNanos();

  private static final long REDIAL_NANOS = 50_000_000;
  private static final long UNREACHABLE_NANOS = 1_000_000_000;

  private static final long PING_NANOS = TransportConfig.Timing.defaults().tick().toNanos();

  private final World world;
  private final MemberLife life;

  /** By id, the connections that are open unless something has broken them. */
  private final Map<Long, Connection> connected = new HashMap<>();

  private final Map<Long, Pong> pongs = new HashMap<>();
  private long requestedAt = -1;

  private record Pong(MemberLife from, Ping ping, long at) {}

  /** With this process of the peer, made in this era of the connections between the two. */
  private record Connection(MemberLife there, int era) {}

  SimulatedTransport(World world, MemberLife life) {
    this.world = world;
    this.life = life;
  }

  @Override
  public void send(Message meant) {
    var message = world.planted().said(life, meant);
    world.monitor().released(life, message);
    long to = message.to();
    if (isLockedOut(to)) {
      giveBack(message);
      return;
    }
    if (message instanceof Message.AppendAccepted) {
      world.hasAccepted(life.member());
    }
    byte[] frame = PeerFrames.encode(message);
    var damaged = world.network().garbled(life.id(), to, frame);
    var connection =
        PeerFrames.isControl(message) ? Network.Connection.CONTROL : Network.Connection.DATA;
    var cargo = Network.Cargo.of(world.planted().connection(connection), payloadBytes(message));
    if (damaged.isPresent()) {
      carry(to, cargo, _ -> refuse(damaged.get(), to));
    } else {
      carry(
          to,
          cargo,
          receiver -> receiver.router().onMessage(PeerFrames.decode(frame, life.id(), to)));
    }
  }

  private static long payloadBytes(Message message) {
    return switch (message) {
      case Message.AppendRequest append ->
          append.entries().stream().mapToLong(entry -> entry.payload().length()).sum();
      case Message.ForwardProposals forward ->
          forward.proposals().stream().mapToLong(one -> one.payload().length()).sum();
      default -> 0;
    };
  }

  /** Whether there is no connection to this peer, and none can be made now. */
  private boolean isLockedOut(long peer) {
    return world.handshakes().obstacle(life.id(), peer).isPresent()
        && world.find(peer).flatMap(SimulatedMember::life).filter(this::isConnectedTo).isEmpty();
  }

  private boolean isConnectedTo(MemberLife there) {
    return connectionWith(there).equals(connected.get(there.id()));
  }

  private Connection connectionWith(MemberLife there) {
    return new Connection(there, world.handshakes().era(life.id(), there.id()));
  }

  /** As production's transport does with proposals that it cannot send. */
  private void giveBack(Message message) {
    if (message instanceof Message.ForwardProposals(var from, var to, var term, var proposals)) {
      var ids = proposals.stream().map(Proposal::id).toList();
      var reason = Effect.ProposalRejection.NO_LEADER;
      life.plan(
          0,
          () -> life.router().onMessage(new Message.ForwardRejected(to, from, term, ids, reason)));
    }
  }

  /** The checksum must find the damage; then the connection is closed and soon opened again. */
  private void refuse(byte[] damaged, long by) {
    Message taken;
    try {
      taken = PeerFrames.decode(damaged, life.id(), by);
    } catch (IllegalArgumentException e) {
      world.count("damaged messages refused");
      life.plan(0, () -> life.router().onDisconnected(by));
      life.plan(REDIAL_NANOS, () -> life.router().onConnected(by));
      return;
    }
    throw new SimulationFailure("codec", "a corrupt message was accepted: " + taken);
  }

  @Override
  public void send(long peer, LeaseQuestions questions) {
    byte[] body = questions.toByteArray();
    carry(
        peer,
        Network.Cargo.SMALL,
        receiver -> {
          try {
            receiver.router().onLeaseQuestions(life.id(), LeaseQuestions.parseFrom(body));
          } catch (InvalidProtocolBufferException e) {
            throw new SimulationFailure("codec", "failed to parse a lease request", e);
          }
        });
  }

  @Override
  public void send(long peer, LeaseAnswers answers) {
    byte[] body = answers.toByteArray();
    carry(
        peer,
        Network.Cargo.SMALL,
        receiver -> {
          try {
            receiver.router().onLeaseAnswers(life.id(), LeaseAnswers.parseFrom(body));
          } catch (InvalidProtocolBufferException e) {
            throw new SimulationFailure("codec", "failed to parse a lease response", e);
          }
        });
  }

  /** Connects to peers without a connection; one that knows of our removal answers so. */
  void dial() {
    for (var peer : life.core().store().members().table().members()) {
      var there = world.find(peer.id()).flatMap(SimulatedMember::process);
      if (peer.id() != life.id()
          && there.isPresent()
          && (!isConnectedTo(there.get()) || noticesRemovalBy(there.get()))) {
        dial(peer.id());
      }
    }
    life.plan(DIAL_NANOS, this::dial);
  }

  /**
   * A peer closes the connection of a member that it removes. A faulty network can hide that, and a
   * learner sends nothing by which it would find out.
   */
  private boolean noticesRemovalBy(MemberLife peer) {
    return world.faultsAreOver() && peer.core().store().members().table().isRemoved(life.id());
  }

  void dial(long peer) {
    carry(peer, Network.Cargo.SMALL, _ -> {});
  }

  private void carry(long peer, Network.Cargo cargo, Consumer<MemberLife> arrival) {
    world
        .find(peer)
        .ifPresent(
            receiver ->
                world
                    .network()
                    .carry(
                        life.id(),
                        peer,
                        cargo,
                        receiver.actor(),
                        () -> arrive(receiver, peer, arrival)));
  }

  private void arrive(SimulatedMember receiver, long addressee, Consumer<MemberLife> arrival) {
    var there = receiver.process();
    if (there.isPresent() && isWelcome(there.get(), addressee)) {
      there.get().enter(() -> arrival.accept(there.get()));
    }
  }

  /**
   * Judges a caller by the rules of production's handshake, once for each connection; that of a
   * removed member is closed.
   */
  private boolean isWelcome(MemberLife there, long addressee) {
    if (there.core().identity().clusterId() != life.core().identity().clusterId()) {
      return false;
    }
    if (there.isSuspended()) {
      connected.remove(there.id());
      return false;
    }
    var theirs = there.core().store().members().table();
    boolean removed = theirs.isRemoved(life.id());
    if (!removed && there.id() == addressee && isConnectedTo(there)) {
      return true;
    }
    var obstacle = world.handshakes().obstacle(life.id(), there.id());
    if (obstacle.isPresent()) {
      world.count(obstacle.get());
      return false;
    }
    long ours = life.core().store().members().table().version();
    if (removed) {
      expel(there, false, "was removed");
      return false;
    }
    if (theirs.find(life.id()).isEmpty()
        && (ours <= theirs.version() || !there.router().mayKnowMore(life.id(), ours))) {
      world.count("strangers turned away");
      return false;
    }
    if (there.isImpostor() && theirs.find(life.id()).isEmpty()) {
      if (there.member().uptimeNanos() < DIAL_PAUSE_NANOS) {
        return false;
      }
      there.enter(() -> there.callBack(life.id()));
    }
    if (there.id() != addressee) {
      long disk = life.core().identity().incarnation();
      if (there.core().peerIncarnations().matchOf(life.id(), disk)
          == PeerIncarnations.Match.REPLACED) {
        expel(there, true, "lost its data");
      }
      return false;
    }
    return isKnownDisk(there);
  }

  private void expel(MemberLife by, boolean replaced, String detail) {
    world
        .network()
        .carryReliably(
            by.id(),
            life.id(),
            Network.Cargo.SMALL,
            life.actor(),
            () -> life.enter(() -> life.refusedBy(by, replaced, detail)));
  }

  private boolean isKnownDisk(MemberLife there) {
    if (!world.planted().isDiskKnown()) {
      connected.put(there.id(), connectionWith(there));
      return true;
    }
    var match = matchWith(there);
    if (match == PeerIncarnations.Match.NEW) {
      return false;
    }
    if (match == PeerIncarnations.Match.REPLACED) {
      expel(there, true, "lost its data");
      return false;
    }
    // The caller too refuses a peer that answers from another disk.
    long theirDisk = there.core().identity().incarnation();
    if (life.core().peerIncarnations().matchOf(there.id(), theirDisk)
        == PeerIncarnations.Match.REPLACED) {
      return false;
    }
    connected.put(there.id(), connectionWith(there));
    return true;
  }

  /**
   * Remains {@code NEW} only while the peer cannot store our incarnation: it is paused, or its disk
   * is full.
   */
  private PeerIncarnations.Match matchWith(MemberLife there) {
    long ours = life.core().identity().incarnation();
    var disks = there.core().peerIncarnations();
    if (disks.matchOf(life.id(), ours) == PeerIncarnations.Match.NEW) {
      there.enter(
          () -> {
            try {
              disks.remember(life.id(), ours);
            } catch (IOException e) {
              there.failed("keelson-snapshot", e);
            }
          });
    }
    return disks.matchOf(life.id(), ours);
  }

  @Override
  public void flush() {}

  @Override
  public void shipSnapshot(long peer, long term, SnapshotSource source, TransferListener listener) {
    var receiver = world.find(peer);
    // Each transfer has a connection of its own.
    boolean isSuspended =
        receiver.flatMap(SimulatedMember::life).filter(MemberLife::isSuspended).isPresent();
    if (receiver.isEmpty()
        || isSuspended
        || world.handshakes().obstacle(life.id(), peer).isPresent()) {
      life.plan(
          UNREACHABLE_NANOS,
          () -> {
            source.close();
            listener.failed("nobody is there");
          });
      return;
    }
    new SimulatedTransfer(world, life, peer, term, source, listener).begin();
  }

  @Override
  public boolean isConnected(long peer, Duration atLeast) {
    return !world.network().isCut(life.id(), peer)
        && !world.network().isCut(peer, life.id())
        && !isLockedOut(peer)
        && world.processOf(peer).filter(one -> !one.isSuspended()).isPresent();
  }

  @Override
  public int spokenBy(long peer) {
    return world.planted().spoken(world.upgrades().heard(life, peer));
  }

  @Override
  public void report(Ping own) {
    life.report(own);
  }

  @Override
  public void requestReports() {
    requestedAt = life.now();
  }

  /** Pings are no events: a peer that can respond does so at once, when a ping is due. */
  @Override
  public Optional<Report> reportOf(long peer) {
    var there = world.processOf(peer).filter(one -> one != life && !one.isSuspended());
    var last = pongs.get(peer);
    if (there.isEmpty() || isLockedOut(peer) || (last != null && last.from != there.get())) {
      pongs.remove(peer);
      return Optional.empty();
    }
    boolean isDue = last == null || last.at <= requestedAt || life.now() - last.at >= PING_NANOS;
    if (isDue
        && isConnected(peer, Duration.ZERO)
        && !there.get().member().isPaused()
        && there.get().stalledFor("keelson-replica") <= 0) {
      var pong =
          there.get().pong().toBuilder().setReceiving(world.network().isSending(life.id(), peer));
      last = new Pong(there.get(), world.planted().heard(pong.build()), life.now());
      pongs.put(peer, last);
    }
    return Optional.ofNullable(last)
        .map(one -> new Report(one.ping, (life.now() - one.at) / 1_000_000));
  }

  @Override
  public void suspendReplication(boolean suspended) {
    life.suspendReplication(suspended);
  }

  @Override
  public void membersChanged() {}

  @Override
  public void close() {}
}
