package dev.keelson.server.bootstrap;

import dev.keelson.server.RemovedException;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.rejoin.Exclusion;
import dev.keelson.server.bootstrap.rejoin.Exclusion.State;
import dev.keelson.server.bootstrap.rejoin.FormerData;
import dev.keelson.server.bootstrap.rejoin.Loss;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The start of a member whose data its cluster has excluded. The data is moved aside only if the
 * others can take the member back without it; until then it may be needed for a recovery.
 */
record Readmission(
    ServerConfig config,
    StartupContext context,
    ServerIdentity former,
    MemberDirectory files,
    Exclusion exclusion) {
  private static final Duration ASK = Duration.ofSeconds(2);

  /**
   * Checks opened data for the record of an exclusion.
   *
   * @return empty if the member may start on this data
   * @throws StartException if only an operator can help
   */
  static Optional<Readmission> of(
      ServerConfig config, StartupContext context, MemberStorage storage)
      throws IOException, StartException {
    var disk = context.disk();
    var home = storage.files().home();
    var recorded = Exclusion.read(disk, home);
    if (recorded.isEmpty()) {
      return Optional.empty();
    }
    var exclusion = recorded.get();
    if (exclusion.state() == State.FALSE_START && storage.hasClientWrites()) {
      // A write arrived while it was stopping.
      exclusion = new Exclusion(State.CONFLICT, twoHistories(config, storage), List.of());
      exclusion.write(disk, home);
    }
    // A conflict may be over if the peers have their data back; they repeat the refusal otherwise.
    boolean hasPeers = storage.store().members().table().members().size() > 1;
    if (storage.wasRecovered() || (exclusion.state() == State.CONFLICT && hasPeers)) {
      Exclusion.clear(disk, home);
      return Optional.empty();
    }
    if (exclusion.state() == State.REMOVED) {
      return Optional.empty();
    }
    if (!heals(exclusion, config, storage)) {
      throw new CorruptDataException(
          exclusion.reason(),
          "%s. To start on this data anyway, delete %s"
              .formatted(advice(exclusion), home.resolve(Exclusion.FILE_NAME)));
    }
    return Optional.of(
        new Readmission(config, context, storage.identity(), storage.files(), exclusion));
  }

  /**
   * For a member that rejoined while only one of its two volumes was missing. Now that the volume
   * is back, its store and its WAL are from different ids.
   *
   * @return empty if the WAL is another member's, or if this member may not rejoin
   */
  static Optional<Readmission> ofMixedVolumes(
      ServerConfig config, StartupContext context, long ownerOfWal) throws IOException {
    var disk = context.disk();
    var place = config.identity();
    var files = MemberDirectory.of(disk, place.dataDir(), place.walDir());
    var former = MemberFile.read(disk, files.home()).orElseThrow().identity();
    if (!Lineage.areRelated(former.memberId(), ownerOfWal)
        || !config.membership().rejoin()
        || !FormerData.canMoveAside(place.dataDir(), files)) {
      return Optional.empty();
    }
    String reason =
        ("member %s was replaced automatically while one of its volumes was missing, so its data is"
                + " from id %x and its WAL from id %x")
            .formatted(place.name(), former.memberId(), ownerOfWal);
    var exclusion = new Exclusion(State.REPLACED, reason, List.of());
    // Not stored: with the right volume mounted, this data may be current again.
    return Optional.of(new Readmission(config, context, former, files, exclusion));
  }

  static boolean heals(Exclusion exclusion, ServerConfig config, MemberStorage storage) {
    return exclusion.state().heals()
        && config.membership().rejoin()
        && FormerData.canMoveAside(config.identity().dataDir(), storage.files());
  }

  /** For an exclusion that the next start does not repair. */
  static String advice(Exclusion exclusion) {
    return exclusion.state().heals()
        ? "move the data directory aside and start the member again; with"
            + " --rejoin=false, first remove the member and add it again"
        : exclusion.state().advice();
  }

  static String twoHistories(ServerConfig config, MemberStorage storage) {
    return "member %s has data up to revision %d from another history than that of its peers"
        .formatted(config.identity().name(), storage.store().current().revision());
  }

  /**
   * Moves the data aside, which must be closed.
   *
   * @return how the member enters its cluster; empty if like any member without data
   * @throws StartException if the others cannot take it back now; nothing was changed then
   */
  Optional<BootstrapPlan> moveDataAside() throws IOException, StartException {
    var answers = askMembers();
    if (answers.isEmpty()) {
      throw notNow("no other member responds; start the other members");
    }
    var latest = BootstrapPlan.latest(List.copyOf(answers.values()));
    var loss = Loss.of(latest, config.identity().name(), BootstrapPlan.ownPeerUrls(config));
    if (exclusion.state() != State.FALSE_START) {
      requireReplaceable(latest, loss, answers);
    } else if (loss.isEmpty() && config.initialCluster().peerUrls().size() == 1) {
      throw notNow(
          "the cluster has no member with this name; add the member, and start it with"
              + " the flags that keelson member add prints");
    }
    FormerData.moveAside(context.disk(), config.identity().dataDir(), files);
    return loss.map(lost -> BootstrapPlan.comingBack(latest, lost, context.random()));
  }

  private void requireReplaceable(
      MemberTable latest, Optional<Loss> loss, Map<String, MemberTable> answers)
      throws IOException, StartException {
    long id = former.memberId();
    if (latest.isRemoved(id) && Lineage.successor(latest, id).isEmpty()) {
      String reason =
          "member %s (%x) was removed from the cluster".formatted(config.identity().name(), id);
      new Exclusion(State.REMOVED, reason, List.of()).write(context.disk(), files.home());
      throw new RemovedException(reason + "; " + State.REMOVED.advice());
    }
    if (loss.isEmpty()) {
      throw new CorruptDataException(
          exclusion.reason() + ", and the cluster has no member with its name");
    }
    var lost = loss.get().ids();
    var others = latest.voters().stream().filter(one -> !lost.contains(one.id())).toList();
    int needed = latest.voters().size() / 2 + 1;
    if (others.size() < needed) {
      throw new CorruptDataException(
          exclusion.reason(),
          "the other voters cannot form a quorum without it; stop them, and run keelson"
              + " recover on the newest data");
    }
    long running = others.stream().filter(voter -> runsWithItsData(voter, answers)).count();
    if (running < needed) {
      throw notNow(
          ("rejoining requires %d other running voters, but found %d; start them, or run"
                  + " keelson recover on the newest data if they are lost")
              .formatted(needed, running));
    }
  }

  /** A process that lost its own data answers too, but does not list itself as that member. */
  private static boolean runsWithItsData(Member voter, Map<String, MemberTable> answers) {
    return voter.peerUrls().stream()
        .flatMap(url -> Stream.ofNullable(answers.get(url)))
        .flatMap(table -> table.find(voter.id()).stream())
        .anyMatch(itself -> itself.isStarted() && itself.incarnation() == voter.incarnation());
  }

  /** By URL: first those in the record and the flags, then the members that these list. */
  private Map<String, MemberTable> askMembers() {
    var flags = config.initialCluster().peerUrls().values().stream().flatMap(List::stream);
    var first = Stream.concat(exclusion.peerUrls().stream(), flags).distinct().toList();
    var answers = new TreeMap<>(ask(first));
    answers.putAll(
        ask(
            answers.values().stream()
                .flatMap(table -> table.peerUrls().stream())
                .distinct()
                .filter(url -> !first.contains(url))
                .toList()));
    return answers;
  }

  private Map<String, MemberTable> ask(List<String> urls) {
    var own = BootstrapPlan.ownPeerUrls(config);
    var answers = new HashMap<String, MemberTable>();
    for (String url : urls) {
      if (!own.contains(url)) {
        context
            .lookup()
            .ask(url, ASK)
            .filter(table -> table.clusterId() == former.clusterId())
            .ifPresent(table -> answers.put(url, table));
      }
    }
    return answers;
  }

  private StartException notNow(String why) {
    return new StartException(exclusion.reason() + ": " + why);
  }
}
