package dev.keelson.server.bootstrap;

import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.rejoin.AddressProof;
import dev.keelson.server.bootstrap.rejoin.Loss;
import dev.keelson.server.bootstrap.rejoin.Rejoin;
import dev.keelson.server.bootstrap.rejoin.ReturningMembers;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.ReconfigurationRules;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.replica.ReplicaInbox;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Finds out what this member must ask of the others: to be taken back, or to vote. */
public record RejoinSetup(ServerConfig config, StartupContext context, MemberStorage storage) {
  /** How long another member may take to answer. */
  private static final Duration ASK = Duration.ofSeconds(1);

  /** How long a process that has just started may take to answer, with its first TLS handshake. */
  private static final Duration PROVE = Duration.ofSeconds(3);

  /** What this member does for others while it leads. */
  public ReturningMembers forOthers(
      ReplicaInbox replica, ReconfigurationRules rules, Executor errands) {
    var clock = context.clock();
    var proof =
        new AddressProof(
            (url, process) -> context.lookup().ask(url, process, PROVE), errands, clock);
    return new ReturningMembers(
        replica, storage.store().members()::table, rules, replica, proof, clock);
  }

  /** Empty if this member is at home, or may not come back by itself. */
  public Optional<Rejoin> make(ReplicaInbox replica, ReconfigurationRules rules)
      throws StartException {
    try {
      var noted = storage.rejoin().read();
      // Without a former id it only waits for its data, and needs nobody to take it back.
      var loss = noted.filter(one -> config.membership().rejoin() || one.ids().isEmpty());
      boolean isAway = loss.isPresent() || (config.membership().rejoin() && hasMoved());
      boolean wantsVote = config.membership().autoPromote() && !votes();
      boolean shallVote = wantsVote || loss.filter(Loss::voted).isPresent();
      return isAway || wantsVote
          ? Optional.of(make(loss, shallVote, replica, rules))
          : Optional.empty();
    } catch (IOException e) {
      throw MemberStorage.refusal(e, config.identity().dataDir());
    }
  }

  /** Unknown of a member that was added and has no data yet. */
  private boolean votes() {
    return storage
        .store()
        .members()
        .table()
        .find(storage.identity().memberId())
        .filter(self -> !self.learner())
        .isPresent();
  }

  /** The flags may write the address in two ways, of which the others know one. */
  private boolean hasMoved() {
    var known = storage.store().members().table().find(storage.identity().memberId());
    return known.isPresent()
        && !known.get().peerUrls().equals(advertised())
        && !known.get().peerUrls().equals(sorted(BootstrapPlan.ownPeerUrls(config).stream()));
  }

  private Rejoin make(
      Optional<Loss> loss, boolean shallVote, ReplicaInbox replica, ReconfigurationRules rules)
      throws IOException {
    var identity = storage.identity();
    var urls = advertised();
    var member =
        new Member(
            identity.memberId(),
            config.identity().name(),
            urls,
            List.of(),
            true,
            identity.incarnation());
    var self = new Returning(member, loss.map(Loss::ids).orElse(List.of()));
    var members = storage.store().members();
    var others =
        Stream.concat(
                Stream.of(members.table().peerUrls(), storage.rejoin().readPeerUrls()),
                config.initialCluster().peerUrls().values().stream())
            .flatMap(List::stream)
            .distinct()
            .filter(url -> !urls.contains(url))
            .toList();
    var parts =
        new Rejoin.Parts(
            storage.rejoin(),
            url -> context.lookup().ask(url, self, ASK),
            members::table,
            replica,
            replica,
            rules,
            context.clock(),
            context.events());
    return new Rejoin(self, shallVote, others, parts, context.workers().worker(Rejoin.WORKER));
  }

  private List<String> advertised() {
    return sorted(config.listeners().advertisePeerUrls().stream().map(MemberUrl::toString));
  }

  private static List<String> sorted(Stream<String> urls) {
    return urls.sorted().toList();
  }
}
