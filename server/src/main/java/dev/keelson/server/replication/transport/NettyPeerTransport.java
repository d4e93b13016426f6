package dev.keelson.server.replication.transport;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import dev.keelson.api.command.Capabilities;
import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.peer.PeerQuery;
import dev.keelson.api.peer.Ping;
import dev.keelson.api.timeline.RestoredState;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.raft.Message;
import dev.keelson.raft.RandomSource;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.datadir.PeerIncarnations;
import dev.keelson.server.health.Report;
import dev.keelson.server.support.log.LogLimiter;
import dev.keelson.storage.snapshot.SnapshotSource;
import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Peers over TCP. This member dials one connection to each peer and sends its data over that. It
 * sends its control messages over the connection that the peer has dialled (ADR 38). All sockets
 * belong to one event loop, {@code keelson-peer}. Thread-safe.
 */
public final class NettyPeerTransport implements MemberTransport {
  private static final int IDLE = 0;
  private static final int MESSAGES_WAIT = 1;
  private static final int DRAIN_IS_DUE = 2;

  private static final int CLOSE_WITHIN_SECONDS = 5;

  private final ServerIdentity self;
  private final TransportConfig config;
  private final Supplier<MemberTable> members;
  private final Sockets sockets;
  private final TransportContext context;
  private final Acceptor acceptor;
  private final Callbacks callbacks;
  private final FirstContacts firstContacts;
  private final ExecutorService readThread;
  private final ExecutorService diskThread;
  private final SnapshotTransfers transfers;
  private final Map<Long, PeerCounters> counters = new ConcurrentHashMap<>();

  private final PeerClaims claims;

  /** Event loop only: no peer is dialled any more. */
  private boolean closed;

  private final AtomicInteger wake = new AtomicInteger(IDLE);
  private volatile @Nullable SnapshotReceptions receptions;
  private volatile PeerListener listener = NoListener.LISTENS;
  private volatile Supplier<ClusterVersion> clusterVersion = () -> ClusterVersion.UNDECIDED;
  private volatile Supplier<RestoredState> restored = RestoredState::getDefaultInstance;
  private volatile Supplier<String> timeline = () -> "";
  private volatile BooleanSupplier hasFormed = () -> false;
  private volatile List<InetSocketAddress> boundAddresses = List.of();

  /** Replaced by the event loop, never changed. */
  private volatile PeerLink[] links = {};

  /**
   * A transport that does nothing before {@link #start}.
   *
   * @param disks asked often and on the event loop for the members: that must not block
   * @param bugs is given what no thread of the transport should ever throw (OV-oom)
   */
  public NettyPeerTransport(
      ServerIdentity self,
      TransportConfig config,
      PeerIncarnations disks,
      Clock clock,
      RandomSource random,
      UncaughtExceptionHandler bugs) {
    this(self, config, disks, clock, random, bugs, AddressLookup.ofMachine());
  }

  NettyPeerTransport(
      ServerIdentity self,
      TransportConfig config,
      PeerIncarnations disks,
      Clock clock,
      RandomSource random,
      UncaughtExceptionHandler bugs,
      AddressLookup lookup) {
    this.self = self;
    this.config = config;
    this.members = disks::members;
    this.readThread = threadNamed("keelson-snapshot-read", bugs);
    this.diskThread = threadNamed("keelson-snapshot", bugs);
    var limiter = new LogLimiter(clock);
    this.sockets = new Sockets(new LinkSecurity(self.memberId(), config.tls(), limiter), bugs);
    this.context =
        new TransportContext(
            self,
            config,
            new Handshake(
                self,
                disks,
                config.serverVersion(),
                () -> clusterVersion.get(),
                () -> restored.get(),
                () -> hasFormed.getAsBoolean(),
                () -> timeline.get(),
                random.nextLong() | 1),
            new Dialler(sockets, lookup, config, clock),
            sockets.loop(),
            members,
            () -> listener,
            limiter,
            clock,
            random,
            new Presence(),
            new AcceptedLinks());
    this.claims = new PeerClaims(context::listener, this::followMembers);
    this.acceptor = new Acceptor(context, this::countersOf, this::link, claims);
    this.callbacks = new Callbacks(context, this::newInboundPeer);
    this.firstContacts = new FirstContacts(disks, diskThread, context);
    this.transfers = new SnapshotTransfers(context, readThread);
  }

  /** From now on peers are refused that do not speak this version; called before the start. */
  public void speak(Supplier<ClusterVersion> version) {
    clusterVersion = version;
  }

  /**
   * From now on peers are refused that were restored from other data; called before the start.
   *
   * @param formed whether the restored cluster has committed an entry
   */
  public void compareRestores(Supplier<RestoredState> state, BooleanSupplier formed) {
    restored = state;
    hasFormed = formed;
  }

  /** From now on, refuses initial members of another timeline. The ID may be empty. */
  public void compareTimelines(Supplier<String> id) {
    timeline = id;
  }

  /**
   * Listens, and dials every other member until it answers. Once.
   *
   * @param sink takes the snapshots that peers ship to us
   * @throws IOException if a listen URL cannot be bound; the transport is closed then
   */
  public void start(PeerListener peerListener, SnapshotSink sink) throws IOException {
    listener = peerListener;
    receptions = new SnapshotReceptions(context, sink, diskThread);
    var bound = new ArrayList<InetSocketAddress>();
    try {
      for (String url : config.listenUrls()) {
        var channel = sockets.listen(url, config, unused -> newInboundPeer());
        if (channel.localAddress() instanceof InetSocketAddress address) {
          bound.add(address);
        }
      }
    } catch (IOException e) {
      close();
      throw e;
    }
    boundAddresses = List.copyOf(bound);
    long tickMillis = config.timing().tick().toMillis();
    Runnable tick = TransportContext.loudly(this::tick);
    var unused = sockets.loop().scheduleWithFixedDelay(tick, 0, tickMillis, TimeUnit.MILLISECONDS);
  }

  private InboundPeer newInboundPeer() {
    return new InboundPeer(
        context, acceptor, requireNonNull(receptions), firstContacts, readThread);
  }

  /** Where peers reach us, in the order of the TCP listen URLs; empty before the start. */
  public List<InetSocketAddress> boundAddresses() {
    return boundAddresses;
  }

  /** Runs something on the event loop; false once this is closed. */
  public boolean onEventLoop(Runnable task) {
    return context.onLoop(task);
  }

  @Override
  public Worker worker(String name, Workers workers) {
    return workers.worker(name, sockets.loop().next());
  }

  /** {@inheritDoc} Without this it is noticed at the next tick. */
  @Override
  public void membersChanged() {
    context.onLoop(this::followMembers);
  }

  @Override
  public boolean isConnected(long peer, Duration atLeast) {
    for (PeerLink link : links) {
      if (link.peer() == peer) {
        return link.readyNanos() >= atLeast.toNanos();
      }
    }
    return false;
  }

  @Override
  public int spokenBy(long peer) {
    return link(peer).map(PeerLink::spoken).orElse(ClusterVersion.AWAY);
  }

  @Override
  public Optional<Capabilities> capabilitiesOf(long peer) {
    return link(peer).flatMap(PeerLink::capabilities);
  }

  @Override
  public void reportTime(LongSupplier epochMillis) {
    context.presence().reportTime(epochMillis);
  }

  @Override
  public OptionalLong epochMillisOf(long peer) {
    return link(peer).map(PeerLink::epochMillis).orElse(OptionalLong.empty());
  }

  @Override
  public void report(Ping own) {
    context.presence().report(own);
  }

  @Override
  public void requestReports() {
    context.onLoop(() -> Arrays.stream(links).forEach(PeerLink::ping));
  }

  @Override
  public Optional<Report> reportOf(long peer) {
    return link(peer).flatMap(PeerLink::report);
  }

  @Override
  public void suspendReplication(boolean suspended) {
    if (context.presence().suspend(suspended) && suspended) {
      context.onLoop(acceptor::dismissAll);
    }
  }

  /** What passed between us and each other member, by ascending unsigned id. */
  public List<PeerStats> stats() {
    return Arrays.stream(links).map(PeerLink::stats).toList();
  }

  /**
   * {@inheritDoc}
   *
   * <p>Over a connection of its own, again and again from where the last attempt came to, until it
   * is delivered or too many attempts in a row brought nothing. One at a time for a peer, two in
   * all; more wait. The receiver's core gets {@link Message.SnapshotArrived}.
   *
   * @param term the leader's, for that message
   */
  @Override
  public void shipSnapshot(
      long peer, long term, SnapshotSource source, TransferListener transferListener) {
    var order = new SnapshotTransfer.Order(peer, term, source, transferListener);
    if (!context.onLoop(() -> ship(order))) {
      refuse(order);
    }
  }

  @Override
  public void send(Message message) {
    for (PeerLink link : links) {
      if (link.peer() == message.to()) {
        link.offer(message);
        if (wake.get() == IDLE) {
          wake.compareAndSet(IDLE, MESSAGES_WAIT);
        }
        return;
      }
    }
  }

  @Override
  public void send(long peer, LeaseQuestions questions) {
    context.onLoop(() -> send(peer, FrameKind.LEASE_QUESTIONS, questions));
  }

  @Override
  public void send(long peer, LeaseAnswers answers) {
    context.onLoop(() -> send(peer, FrameKind.LEASE_ANSWERS, answers));
  }

  @Override
  public boolean acceptsQueries(long peer) {
    return Arrays.stream(links).anyMatch(link -> link.peer() == peer && link.acceptsQueries());
  }

  @Override
  public void sendQuery(long peer, PeerQuery query) {
    context.onLoop(
        () -> {
          // Checked on the event loop: the peer may have just reconnected with an older release.
          if (acceptsQueries(peer)) {
            send(peer, FrameKind.QUERY, query);
          }
        });
  }

  private void send(long peer, FrameKind kind, MessageLite body) {
    for (PeerLink link : links) {
      if (link.peer() == peer) {
        link.send(kind, body);
      }
    }
  }

  @Override
  public void flush() {
    // Idle before the queues are looked at: what comes later is flushed by its sender.
    if (wake.get() != MESSAGES_WAIT || !wake.compareAndSet(MESSAGES_WAIT, IDLE)) {
      return;
    }
    boolean sent = true;
    for (PeerLink link : links) {
      sent &= link.drainDirectly();
    }
    if (sent) {
      return;
    }
    if (sockets.isOnLoop()) {
      drain();
    } else if (wake.getAndSet(DRAIN_IS_DUE) != DRAIN_IS_DUE) {
      context.onLoop(this::drain); // one task for all that is sent until it runs
    }
  }

  @Override
  public void close() {
    context.onLoop(this::closeConnections);
    sockets.close();
    stop(readThread);
    stop(diskThread);
  }

  // ---- The event loop ---------------------------------------------------------------------------

  private void drain() {
    wake.set(IDLE); // before the queues are looked at: what comes later wakes us again
    for (PeerLink link : links) {
      link.drain();
    }
  }

  private void tick() {
    followMembers();
    for (PeerLink link : links) {
      link.tick();
    }
    acceptor.tick();
    callbacks.tick();
    transfers.tick();
  }

  private void ship(SnapshotTransfer.Order order) {
    if (closed) {
      refuse(order);
    } else {
      transfers.ship(order);
    }
  }

  private static void refuse(SnapshotTransfer.Order order) {
    order.source().close();
    order.listener().failed("this member is stopping");
  }

  private void followMembers() {
    if (closed) {
      return; // a tick that was due, before the loop ends
    }
    var table = members.get();
    var claimed = claims.credible(table);
    var next =
        Stream.concat(
                table.members().stream()
                    .filter(member -> member.id() != self.memberId())
                    .map(member -> linkTo(member, Optional.ofNullable(claimed.get(member.id())))),
                claimed.entrySet().stream()
                    .filter(one -> table.find(one.getKey()).isEmpty())
                    .map(
                        one ->
                            linkTo(
                                one.getKey(), one.getValue().peerUrls(), one.getValue().version())))
            .toArray(PeerLink[]::new);
    var before = links;
    links = next;
    for (PeerLink link : before) {
      if (!Arrays.asList(next).contains(link)) {
        link.close();
        acceptor.dismiss(link.peer());
        transfers.cancel(link.peer(), "no longer a member");
        counters.remove(link.peer());
      }
    }
    for (PeerLink link : next) {
      if (!Arrays.asList(before).contains(link)) {
        link.open();
      }
    }
  }

  /** A member that answers at its recorded address has not moved, whatever a caller claims. */
  private PeerLink linkTo(Member member, Optional<PeerClaims.Claim> claim) {
    long id = member.id();
    boolean followsClaim =
        Arrays.stream(links).anyMatch(link -> link.peer() == id && link.claimedVersion() != 0);
    if (claim.isPresent() && (followsClaim || !isConnected(id, Duration.ZERO))) {
      return linkTo(id, claim.get().peerUrls(), claim.get().version());
    }
    if (followsClaim && claims.isOpen(id)) {
      acceptor.dismiss(id); // it may have been admitted only because of the claim
    }
    return linkTo(id, member.peerUrls(), 0);
  }

  private PeerLink linkTo(long peer, List<String> urls, long claimedVersion) {
    for (PeerLink link : links) {
      if (link.peer() == peer) {
        link.moveTo(urls, claimedVersion);
        return link;
      }
    }
    return new PeerLink(peer, urls, claimedVersion, context, countersOf(peer), callbacks);
  }

  private void closeConnections() {
    closed = true;
    var open = links;
    links = new PeerLink[0];
    for (PeerLink link : open) {
      link.close();
    }
    acceptor.close();
    callbacks.close();
    transfers.close();
  }

  private Optional<PeerLink> link(long peer) {
    return Arrays.stream(links).filter(link -> link.peer() == peer).findFirst();
  }

  private PeerCounters countersOf(long peer) {
    return counters.computeIfAbsent(peer, unused -> new PeerCounters());
  }

  /** Nothing is read from or written to a snapshot after this, unless the disk hangs. */
  private static void stop(ExecutorService thread) {
    thread.shutdown();
    try {
      thread.awaitTermination(CLOSE_WITHIN_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts the thread now, because its tasks release resources and so must not be rejected. */
  private static ExecutorService threadNamed(String name, UncaughtExceptionHandler bugs) {
    var factory = Thread.ofPlatform().daemon().name(name).uncaughtExceptionHandler(bugs).factory();
    var pool = new ThreadPool(1, 1, Duration.ZERO, new LinkedBlockingQueue<>(), factory);
    pool.prestartCoreThread();
    return pool;
  }
}
