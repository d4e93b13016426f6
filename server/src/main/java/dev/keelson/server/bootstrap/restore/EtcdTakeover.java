package dev.keelson.server.bootstrap.restore;

import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.MemberFile;
import dev.keelson.server.datadir.PartialDirectory;
import dev.keelson.server.datadir.PreviousIdentity;
import dev.keelson.server.datadir.RejoinMarker;
import dev.keelson.server.datadir.StorageEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a member on the data directory of an etcd that was stopped: its data becomes a directory
 * of ours. etcd's own stays beside it as it was, and is the way back.
 */
public final class EtcdTakeover {
  private static final Logger log = LoggerFactory.getLogger(EtcdTakeover.class);

  private final StorageEnvironment tools;
  private final Disk disk;
  private final ServerConfig config;
  private final Optional<ImportPeers> companions;
  private final Path home;
  private final Path original;

  private EtcdTakeover(
      StorageEnvironment tools, ServerConfig config, Optional<ImportPeers> companions) {
    Path dataDir = config.identity().dataDir();
    this.tools = tools;
    this.disk = tools.disk();
    this.config = config;
    this.companions = companions;
    this.home = dataDir.resolve(DataDirectory.HOME);
    this.original = dataDir.resolve(DataDirectory.ETCD_ORIGINAL);
  }

  /**
   * Converts the data. One of several members waits for the others, as long as it takes.
   *
   * @param companions empty if only a member alone can be taken over
   * @throws IOException with one line for the operator; etcd's data was not changed
   */
  public static void run(
      StorageEnvironment tools, ServerConfig config, Optional<ImportPeers> companions)
      throws IOException {
    new EtcdTakeover(tools, config, companions).run();
  }

  /** Keelson's files would be on another volume, and the next boot would mount over them. */
  private void requireNoVolumes() throws IOException {
    Path wal = home.resolve(DataDirectory.WAL);
    boolean hasOwnWal =
        DataDirectory.of(disk, config.identity().dataDir(), config.identity().walDir())
            .hasSeparateWal();
    for (Path volume : DataDirectory.linksAndMounts(disk, home)) {
      if (!volume.equals(wal) || !hasOwnWal) {
        throw new RestoreException(
            "cannot import etcd's data: %s is a link or a mount point; %s"
                .formatted(
                    volume,
                    volume.equals(wal)
                        ? "set --wal-dir to an empty directory outside " + home
                        : "use a --data-dir in which 'member' is a plain directory"));
      }
    }
  }

  private void run() throws IOException {
    requireNoVolumes();
    Path database = EtcdMember.database(home);
    try (var from = EtcdStore.open(database)) {
      var etcd = EtcdMember.open(disk, home, from);
      var members = etcd.members().table();
      if (members.isRemoved(etcd.id())) {
        throw new RestoreException(
            home + " belongs to a member that was removed from the etcd cluster");
      }
      if (config.membership().forceNewCluster()) {
        log.warn(
            "--force-new-cluster: continuing as a single-member cluster and, like etcd,"
                + " discarding the entries not known to be committed: entries={}",
            Math.max(0, etcd.lastIndex() - etcd.committed()));
        begin(from, etcd, alone(etcd), etcd.committed());
      } else if (members.members().size() == 1 && etcd.isVoter()) {
        begin(from, etcd, alone(etcd), etcd.lastIndex());
      } else {
        withOthers(from, etcd);
      }
    }
  }

  private MemberTable alone(EtcdMember etcd) {
    var advertised = config.listeners().advertisePeerUrls().stream().map(Object::toString).toList();
    var urls = etcd.members().table().find(etcd.id()).map(Member::peerUrls).orElse(advertised);
    return new MemberTable(
        etcd.clusterId(), List.of(new Member(etcd.id(), "", urls, List.of(), false)));
  }

  /**
   * Makes this member the first voter of the new cluster.
   *
   * @param last the index up to which etcd's log is applied
   */
  private void begin(EtcdStore from, EtcdMember etcd, MemberTable members, long last)
      throws IOException {
    log.info("importing etcd data directory={}", home);
    try (var directory = PartialDirectory.begin(disk, config.identity().dataDir())) {
      long revision = write(directory.path(), from, etcd, members, last);
      etcd.requireStopped();
      directory.replaceEtcdData();
      log.info(
          "imported etcd data member={} revision={}: the original is kept in {}; delete"
              + " it when you no longer need to roll back to etcd",
          Long.toHexString(etcd.id()),
          revision,
          original);
    }
  }

  private void withOthers(EtcdStore from, EtcdMember etcd) throws IOException {
    if (companions.isEmpty()) {
      throw new RestoreException(home + " belongs to an etcd cluster with several members");
    }
    var others = companions.get();
    var self = others.self(etcd.id(), !etcd.isVoter());
    var members = etcd.members().table();
    var own =
        new EtcdData(etcd.clusterId(), self, etcd.lastTerm(), etcd.lastIndex(), members.removed());
    var planner = new ImportPlanner(own, etcd.members());
    try (var announcement = others.announce(own, members.members())) {
      switch (awaitTurn(planner, others, announcement)) {
        case ImportPlanner.Step.Found(var all, var cluster) -> {
          log.info(
              "this member bootstraps the new cluster because it has the newest etcd data: {}",
              all.stream().map(EtcdTakeover::describe).collect(Collectors.joining(", ")));
          // All of the log: as after an election, what the newest voter has is committed.
          begin(from, etcd, cluster, etcd.lastIndex());
        }
        case ImportPlanner.Step.Join(var cluster) -> join(cluster, etcd);
        case ImportPlanner.Step.Wait unused ->
            throw new IllegalStateException("the import is still waiting for other members");
      }
    }
  }

  private static ImportPlanner.Step awaitTurn(
      ImportPlanner planner, ImportPeers others, ImportPeers.Announcement announcement) {
    var urls =
        planner.view().table().members().stream()
            .filter(member -> member.id() != planner.own().self().id())
            .flatMap(member -> member.peerUrls().stream())
            .toList();
    String logged = "";
    while (true) {
      var step = planner.next(others.ask(urls));
      if (!(step instanceof ImportPlanner.Step.Wait(var reason))) {
        return step;
      }
      if (!reason.text().equals(logged)) {
        announcement.waitsFor(reason);
        log.warn("this member is not ready to serve: waiting for {}", reason.text());
        logged = reason.text();
      }
      others.rest();
    }
  }

  private static String describe(EtcdData data) {
    return "%s has term %d, index %d".formatted(data.self().name(), data.term(), data.index());
  }

  /** Begins without data, like a member that was added: the founder sends all. */
  private void join(MemberTable cluster, EtcdMember etcd) throws IOException {
    try (var directory = PartialDirectory.begin(disk, config.identity().dataDir())) {
      Path part = directory.path();
      MemberWriter.writeEmpty(tools, part, cluster.atBirth());
      if (etcd.isVoter() || ImportPlanner.shallVote(cluster, etcd.id())) {
        new RejoinMarker(disk, part).write(new PreviousIdentity(List.of(), true));
      }
      var identity =
          new ServerIdentity(cluster.clusterId(), etcd.id(), tools.random().nextLong() | 1);
      new MemberFile(identity, config.identity().name()).write(disk, part);
      etcd.requireStopped();
      directory.replaceEtcdData();
    }
    log.info(
        "this member receives its data from {}, which bootstrapped the new cluster:"
            + " the original etcd data is kept in {}; delete it when you no longer need to"
            + " roll back to etcd",
        founderOf(cluster, etcd.members().table().members()),
        original);
  }

  private static String founderOf(MemberTable cluster, List<Member> known) {
    var founder = cluster.atBirth().voters().getFirst();
    return known.stream()
        .filter(member -> member.id() == founder.id())
        .findFirst()
        .orElse(founder)
        .nameOrId();
  }

  private long write(
      Path directory, EtcdStore from, EtcdMember etcd, MemberTable members, long last)
      throws IOException {
    var identity = new ServerIdentity(etcd.clusterId(), etcd.id(), tools.random().nextLong() | 1);
    var wal = config.identity().walDir().orElseGet(() -> directory.resolve(DataDirectory.WAL));
    return new MemberWriter(tools, directory, wal)
        .write(
            new MemberFile(identity, config.identity().name()),
            store -> {
              var copy = EtcdImport.run(EtcdMember.database(home), from, store, members);
              etcd.replay(copy, config.auth().bcryptCost(), last);
              return copy;
            });
  }
}
