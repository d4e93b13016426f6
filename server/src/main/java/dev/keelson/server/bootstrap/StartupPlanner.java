package dev.keelson.server.bootstrap;

import static dev.keelson.server.bootstrap.Refusal.AMBIGUOUS_ETCD_DATA;
import static dev.keelson.server.bootstrap.Refusal.CANNOT_FORCE;
import static dev.keelson.server.bootstrap.Refusal.CORRUPT;
import static dev.keelson.server.bootstrap.Refusal.DIVERGED;
import static dev.keelson.server.bootstrap.Refusal.INTERRUPTED_RESTORE;
import static dev.keelson.server.bootstrap.Refusal.OTHER_FILES;
import static dev.keelson.server.bootstrap.Refusal.REMOVED;
import static dev.keelson.server.bootstrap.Refusal.REPLACE_MEMBER;
import static dev.keelson.server.bootstrap.Refusal.UNUSABLE_DATA;
import static dev.keelson.server.bootstrap.Refusal.VOLUME_MISSING;
import static dev.keelson.server.bootstrap.Refusal.WAL_DIR_CHANGED;
import static dev.keelson.server.bootstrap.Refusal.WAL_LOST;

import dev.keelson.server.bootstrap.StartupPlan.Create;
import dev.keelson.server.bootstrap.StartupPlan.CreateStore;
import dev.keelson.server.bootstrap.StartupPlan.Decision;
import dev.keelson.server.bootstrap.StartupPlan.FinishImport;
import dev.keelson.server.bootstrap.StartupPlan.ForceNewCluster;
import dev.keelson.server.bootstrap.StartupPlan.ImportEtcd;
import dev.keelson.server.bootstrap.StartupPlan.MoveAside;
import dev.keelson.server.bootstrap.StartupPlan.Observation;
import dev.keelson.server.bootstrap.StartupPlan.QueryPeers;
import dev.keelson.server.bootstrap.StartupPlan.ReadData;
import dev.keelson.server.bootstrap.StartupPlan.Refuse;
import dev.keelson.server.bootstrap.StartupPlan.Rejoin;
import dev.keelson.server.bootstrap.StartupPlan.ReplayWal;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DataSummary;
import dev.keelson.server.datadir.DataSummary.WalCheck;
import dev.keelson.server.datadir.DirectoryState.Empty;
import dev.keelson.server.datadir.DirectoryState.Etcd;
import dev.keelson.server.datadir.DirectoryState.EtcdOriginalOnly;
import dev.keelson.server.datadir.DirectoryState.InterruptedImport;
import dev.keelson.server.datadir.DirectoryState.InterruptedRestore;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.datadir.DirectoryState.OtherFiles;
import dev.keelson.server.datadir.DirectoryState.Unreadable;
import dev.keelson.server.datadir.DirectoryState.WalOnly;
import dev.keelson.server.datadir.DirectoryState.WalState;
import dev.keelson.server.datadir.LatestState;
import dev.keelson.server.datadir.MixedDataException;
import dev.keelson.server.datadir.PartialDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Decides how a member starts. The same facts always give the same plan, and nothing is changed.
 */
final class StartupPlanner {
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

  private final StartupFacts facts;
  private final DataDirectory directory;

  private StartupPlanner(StartupFacts facts) {
    this.facts = facts;
    this.directory = facts.directory();
  }

  static StartupPlan plan(StartupFacts facts) {
    var plan = new StartupPlanner(facts).plan();
    return plan instanceof Refuse refusal ? new RepairPlanner(facts, refusal).plan() : plan;
  }

  private StartupPlan plan() {
    Path root = directory.root();
    Path home = root.resolve(DataDirectory.HOME);
    Path original = root.resolve(DataDirectory.ETCD_ORIGINAL);
    return switch (facts.state()) {
      case Empty() -> NewMemberPlanner.plan(facts);
      case MemberData member -> withMember(member);
      case Etcd(boolean wasImportedBefore) ->
          wasImportedBefore
              ? AMBIGUOUS_ETCD_DATA.because(
                  "%s contains the data of an etcd member, and so does %s from an earlier start:"
                      + " move the one that you do not need aside",
                  home, original)
              : new ImportEtcd();
      case InterruptedImport() -> new FinishImport();
      case EtcdOriginalOnly() ->
          AMBIGUOUS_ETCD_DATA.because(
              "%s contains the data of an etcd member, but %s is missing: rename the first"
                  + " directory to the second, or move it elsewhere",
              original, home);
      case InterruptedRestore() ->
          INTERRUPTED_RESTORE.because(
              "%s was left by an interrupted restore: run the restore again, or delete it",
              root.resolve(PartialDirectory.NAME));
      case WalOnly(boolean homeIsEmpty) ->
          withOneVolume(
              homeIsEmpty,
              "%s contains a member's WAL, but %s does not contain its store"
                  .formatted(directory.wal(), root));
      case OtherFiles(String name) ->
          OTHER_FILES.because(
              "%s contains '%s' and is not a Keelson data directory; use an empty or new directory",
              directory.home(), name);
      case Unreadable(MixedDataException mixed) ->
          AMBIGUOUS_ETCD_DATA.because("%s", String.valueOf(mixed.getMessage()));
      case Unreadable(var cause) -> Refusal.of(cause, root);
    };
  }

  private StartupPlan withMember(MemberData member) {
    var recoveryError = member.recoveryError(directory);
    if (isForced() && recoveryError.isPresent() && member.wal() != WalState.NOT_CREATED) {
      return Refusal.of(recoveryError.get(), directory.root());
    }
    Path wal = directory.wal();
    return switch (member.wal()) {
      case PRESENT, NOT_CREATED -> withWal(member);
      case LOST ->
          WAL_LOST.because(
              "%s holds no WAL: part of the data was lost or replaced%s", wal, REPLACE_MEMBER);
      case FLAG_ADDED ->
          WAL_DIR_CHANGED.because(
              "--wal-dir=%s holds no WAL, and this member's WAL is in %s: remove --wal-dir, or move"
                  + " the files of that directory to %1$s",
              wal, directory.home().resolve(DataDirectory.WAL));
      case FLAG_MISSING ->
          WAL_DIR_CHANGED.because(
              "%s holds no WAL, and this member ran with --wal-dir: set --wal-dir as before, or"
                  + " move the files of that directory to %1$s",
              wal);
      case VOLUME_MISSING ->
          withOneVolume(
              true,
              "%s contains a member's store, but %s does not contain its WAL"
                  .formatted(directory.root(), wal));
    };
  }

  /** Half of a member cannot keep the promises of the whole (MB-id), so it can only rejoin. */
  private StartupPlan withOneVolume(boolean mayRejoin, String missing) {
    var refusal =
        VOLUME_MISSING.because(
            "%s: restore the missing directory, or start this member while a majority of the other"
                + " members is running",
            missing);
    if (!mayRejoin || directory.hasFirstLayout()) {
      return refusal;
    }
    return switch (NewMemberPlanner.planLaterStart(facts)) {
      case Observation<?> observation -> observation;
      case Rejoin rejoin -> new MoveAside(rejoin);
      case Decision unused -> refusal;
    };
  }

  private StartupPlan withWal(MemberData member) {
    if (member.diverged().isPresent()) {
      return DIVERGED.because(
          "cannot start from the data directory %s: %s%s",
          directory.home(), member.diverged().get(), REPLACE_MEMBER);
    }
    return member
        .membership()
        .damage()
        .<StartupPlan>map(cause -> Refusal.of(cause, directory.root()))
        .orElseGet(() -> facts.after(new ReadData(), data -> withData(member, data)));
  }

  private StartupPlan withData(MemberData member, DataSummary data) {
    if (data.newerFormat().isPresent()) {
      return UNUSABLE_DATA.because("%s", data.newerFormat().get());
    }
    // The flag has no effect on a first start, even if that start was interrupted.
    boolean isFirstStart =
        member.wal() == WalState.NOT_CREATED
            && (data.members().isEmpty() || member.membership().wasForced());
    if (!isForced() || isFirstStart) {
      return restart(member, data);
    }
    return member
        .recoveryError(directory)
        .or(data::recoveryError)
        .<StartupPlan>map(cause -> Refusal.of(cause, directory.root()))
        .orElseGet(() -> facts.after(new ReplayWal(), latest -> force(member, data, latest)));
  }

  private boolean isForced() {
    return facts.config().membership().forceNewCluster();
  }

  private StartupPlan force(MemberData member, DataSummary data, LatestState latest) {
    long id = member.file().identity().memberId();
    if (latest.isAlone(id)) {
      return restart(member, data);
    }
    var force =
        latest
            .recoveryError(member.file(), directory.root())
            .<StartupPlan>map(cause -> Refusal.of(cause, directory.root()))
            .orElseGet(() -> new ForceNewCluster(latest));
    return member.membership().wasForced() ? forceAgain(member, latest, force) : force;
  }

  /**
   * The flag may have been forgotten, or a cluster manager may have set it again. A voter of at
   * most two has every committed write, so forcing it loses none. In a larger cluster, the first
   * member to start after a power loss could lack some.
   */
  private StartupPlan forceAgain(MemberData member, LatestState latest, StartupPlan force) {
    var self = member.file().identity();
    var others = latest.others(self.memberId());
    var refusal =
        CANNOT_FORCE.because(
            "--force-new-cluster was already applied at an earlier start, and the cluster now"
                + " includes %s: remove the flag. If quorum is lost again, run keelson recover on"
                + " %s",
            names(others), directory.root());
    var configuration = latest.configuration();
    // A flag that was set at the first start is in the unit file, probably of both members.
    if (!member.membership().wasForcedWithData()
        || !configuration.isVoter(self.memberId())
        || configuration.members().stream().filter(configuration::isVoter).count() > 2) {
      return refusal;
    }
    var urls = others.stream().flatMap(other -> other.peerUrls().stream()).toList();
    return facts.after(
        new QueryPeers(urls, PEER_TIMEOUT, 0),
        responses ->
            responses.values().stream().anyMatch(table -> table.clusterId() == self.clusterId())
                ? refusal
                : force);
  }

  static String names(List<Member> members) {
    return members.stream().map(Member::nameOrId).collect(Collectors.joining(", "));
  }

  private StartupPlan restart(MemberData member, DataSummary data) {
    long id = member.file().identity().memberId();
    // A member that was replaced starts, and learns from its peers which process replaced it.
    if (data.members().filter(table -> Lineage.isRemovedByOperator(table, id)).isPresent()) {
      return REMOVED.because(
          "member %x was permanently removed from the cluster; move %s aside before you add the"
              + " member again",
          id, directory.root());
    }
    var readmission = new ReadmissionPlanner(facts, member);
    return switch (data.wal()) {
      case WalCheck.Continues unused when data.members().isEmpty() -> withoutStore(member, data);
      case WalCheck.Continues wal ->
          readmission.plan(
              data,
              clear ->
                  new RelocationPlanner(facts, member.file(), clear)
                      .plan(data.members().orElseThrow(), wal));
      case WalCheck.Unreadable(var cause) -> readmission.withUnreadableWal(cause);
      case WalCheck.Mismatch(long first, long last) ->
          CORRUPT.because(
              "%s: the store and the WAL do not match: the store has applied entry %d of term %d,"
                  + " but the WAL holds entries %d to %d; part of the data was lost or replaced%s",
              directory.home(),
              data.applied().index(),
              data.applied().term(),
              first,
              last,
              REPLACE_MEMBER);
    };
  }

  /** The first start was interrupted, or the WAL is complete and can rebuild a lost store. */
  private StartupPlan withoutStore(MemberData member, DataSummary data) {
    var plan = NewMemberPlanner.planLaterStart(facts);
    if (!(plan instanceof Create create)) {
      return plan;
    }
    if (create.cluster().clusterId() == member.file().identity().clusterId()) {
      return new CreateStore(create.cluster());
    }
    // The flags describe another cluster. Without a WAL, no peer has heard of the stored identity.
    return member.wal() == WalState.NOT_CREATED
        ? NewMemberPlanner.plan(facts)
        : Refusal.of(data.recoveryError().orElseThrow(), directory.root());
  }
}
