package dev.keelson.server.bootstrap;

import dev.keelson.server.bootstrap.rejoin.AbandonedReplacement;
import dev.keelson.server.bootstrap.rejoin.AddressProof;
import dev.keelson.server.bootstrap.rejoin.PeerQueryExecutor;
import dev.keelson.server.bootstrap.rejoin.Rejoin;
import dev.keelson.server.bootstrap.rejoin.ReturningMembers;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.ReconfigurationRules;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.PreviousIdentity;
import dev.keelson.server.datadir.RejoinMarker;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.support.CloseStack;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Wires what keeps a running member in its cluster, or stops it if the cluster rejects it. */
public final class MembershipTasks {
  /** How long another member may take to respond. */
  private static final Duration ASK = Duration.ofSeconds(1);

  /** The same for a process that has just started, with its first TLS handshake. */
  private static final Duration PROVE = Duration.ofSeconds(3);

  private final ServerConfig config;
  private final StartupContext context;
  private final MemberStorage storage;
  private final ReplicaInbox replica;
  private final CloseStack closeStack;
  private final long self;
  private final Supplier<MemberTable> members;
  private final BootstrapChecks checks;
  private final ExclusionHandler exclusions;

  private final AbandonedReplacement abandoned;
  private final ReconfigurationRules rules;
  private final ReturningMembers returning;
  private volatile Optional<Rejoin> rejoin = Optional.empty();

  /** Must be created before the WAL is handed to its thread. */
  public MembershipTasks(
      ServerConfig config,
      StartupContext context,
      MemberStorage storage,
      MemberTransport transport,
      ReplicaInbox replica,
      CloseStack closeStack) {
    this.config = config;
    this.context = context;
    this.storage = storage;
    this.replica = replica;
    this.closeStack = closeStack;
    this.self = storage.identity().memberId();
    this.members = storage.store().members()::table;
    var queries = new PeerQueryExecutor(context.workers(), context.events());
    this.checks =
        new BootstrapChecks(
            context, storage, new FirstVote(config, context.lookup(), storage, queries, replica));
    closeStack.add(checks);
    closeStack.add(queries);
    this.exclusions = new ExclusionHandler(config, context, storage, queries, replica);

    this.abandoned =
        new AbandonedReplacement(
            self, members, replica, context.workers(), context.clock(), context.events());
    this.rules =
        new ReconfigurationRules(
            self,
            config.membership().strictReconfigCheck(),
            config.membership().maxLearners(),
            transport::isConnected);
    var proof =
        new AddressProof(
            (url, process) -> context.lookup().ask(url, process, PROVE), queries, context.clock());
    this.returning = new ReturningMembers(replica, members, rules, replica, proof, context.clock());
    storage
        .store()
        .members()
        .whenChanged(
            table -> {
              transport.membersChanged();
              abandoned.check(table);
              if (table.isRemoved(self)) {
                exclusions.removed(table);
              }
            });
  }

  /** Starts what this member must ask of the others: to replace its lost ID, or to vote. */
  public void start() throws IOException {

    closeStack.add(abandoned);
    abandoned.check(members.get());
    var marker = new RejoinMarker(context.disk(), storage.directory().home());
    // Without an earlier ID it only waits for its data, and needs no member to take it back.
    var previous = marker.read().filter(one -> config.membership().rejoin() || one.ids().isEmpty());
    var known = members.get().find(self);
    boolean hasMoved = config.membership().rejoin() && known.filter(this::isElsewhere).isPresent();
    boolean wantsVote =
        config.membership().autoPromote() && known.map(Member::learner).orElse(true);
    if (previous.isPresent() || hasMoved || wantsVote) {
      startRejoin(
          marker,
          previous.map(PreviousIdentity::ids).orElse(List.of()),
          wantsVote || previous.filter(PreviousIdentity::voted).isPresent());
    }
  }

  private boolean isElsewhere(Member known) {
    var flags = new PeerUrlFlags(config);
    return !known.peerUrls().equals(flags.advertised())
        && !known.peerUrls().equals(flags.own().stream().sorted().toList());
  }

  private void startRejoin(RejoinMarker marker, List<Long> lostIds, boolean shallVote)
      throws IOException {
    var flags = new PeerUrlFlags(config);
    var member =
        new Member(
            self,
            config.identity().name(),
            flags.advertised(),
            List.of(),
            true,
            storage.identity().incarnation());
    var request = new Returning(member, lostIds);
    var others =
        Stream.of(members.get().peerUrls(), marker.readPeerUrls(), flags.all())
            .flatMap(List::stream)
            .distinct()
            .filter(url -> !member.peerUrls().contains(url))
            .toList();
    var parts =
        new Rejoin.Parts(
            marker,
            url -> context.lookup().ask(url, request, ASK),
            members,
            replica,
            replica,
            rules,
            context.clock(),
            context.events());
    var task =
        new Rejoin(request, shallVote, others, parts, context.workers().worker(Rejoin.WORKER));
    rejoin = Optional.of(task);
    closeStack.add(task);
    task.start();
  }

  /** Empty if the membership is in order. Thread-safe. */
  public Optional<NotReadyReason> waitsFor() {
    return rejoin.flatMap(Rejoin::waitsFor).or(checks::waitsFor);
  }

  public BootstrapChecks checks() {
    return checks;
  }

  public ExclusionHandler exclusions() {
    return exclusions;
  }

  public ReconfigurationRules rules() {
    return rules;
  }

  /** What this member does for others while it leads. */
  public ReturningMembers returning() {
    return returning;
  }
}
