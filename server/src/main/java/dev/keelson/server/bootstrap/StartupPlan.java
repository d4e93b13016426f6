package dev.keelson.server.bootstrap;

import dev.keelson.server.StartException;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.CorruptData;
import dev.keelson.server.datadir.DataSummary;
import dev.keelson.server.datadir.LatestState;
import dev.keelson.server.datadir.PreviousIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a starting member does next. */
public sealed interface StartupPlan {

  /** The planner needs another fact. Obtaining it changes no file. */
  sealed interface Observation<T> extends StartupPlan {}

  /** Reads the store, and checks the WAL. */
  record ReadData() implements Observation<DataSummary> {}

  /** Also reads the entries that the store has not applied. */
  record ReplayWal() implements Observation<LatestState> {}

  /** For how long the reads of this start have failed. */
  record ReadErrorAge() implements Observation<Duration> {}

  /** Reads what is left of corrupt data. */
  record ReadCorruptData() implements Observation<CorruptData> {}

  /** The responses of these peers, and of the members that they list. */
  record QueryHealth(long clusterId, List<String> urls) implements Observation<PeerHealth> {}

  /** Finds the initial members in DNS or in a discovery service. */
  record Discover() implements Observation<ServerConfig.InitialCluster> {}

  /** Looks up the addresses of hosts. A later round asks again. */
  record Resolve(Set<String> hosts, int round) implements Observation<Map<String, Set<String>>> {}

  /** The member tables of the peers that respond, by URL. A later round asks again. */
  record QueryPeers(List<String> urls, Duration timeout, int round)
      implements Observation<Map<String, MemberTable>> {}

  /** The URL at which a process with this identity responds, if any. */
  record FindProcess(ServerIdentity identity, List<String> urls)
      implements Observation<Optional<String>> {}

  /** Listens for a member of this cluster, and returns the peer URLs that it claims to have. */
  record AwaitCaller(long clusterId, Duration timeout) implements Observation<List<String>> {}

  /** The name of the backup location, if it holds backups. */
  record FindBackups(BackupLocation location) implements Observation<Optional<String>> {}

  /**
   * Pauses, and returns the monotonic time in nanoseconds.
   *
   * @param warning logged in the first round, unless it is empty
   */
  record Wait(Duration pause, int round, String warning) implements Observation<Long> {}

  /** A way to start, or a refusal. */
  sealed interface Decision extends StartupPlan {}

  /** Creates the data of a member. Its log begins with the initial members of its cluster. */
  sealed interface Create extends Decision {
    MemberTable cluster();
  }

  /** Starts as an initial member, with the ID that every member derives from the flags (MB17). */
  record Bootstrap(MemberTable cluster, long id) implements Create {}

  /** Starts with the ID that {@code member add} has assigned (MB18). */
  record Join(MemberTable cluster, long id) implements Create {}

  /** Starts with a new ID, which replaces that of the lost data (MB-id). */
  record Rejoin(MemberTable cluster, PreviousIdentity previous) implements Create {}

  /** Renames data that the cluster no longer accepts, and then starts without it. */
  record MoveAside(Create next) implements Decision {}

  /** Marks the data as corrupt, renames it, and then starts without it. */
  record Repair(String cause, Rejoin next) implements Decision {}

  /** Fetches a store from one of these peers, and keeps the ID and the WAL. */
  record ReplaceStore(String cause, List<PeerHealth.Source> sources) implements Decision {}

  /** Creates the store of a member that already has its identity. */
  record CreateStore(MemberTable cluster) implements Decision {}

  /** Starts on the member's data. */
  record Restart(Updates updates) implements Decision {}

  /** Starts for the first time on data that a restore has written. */
  record StartRestored(Updates updates) implements Decision {}

  /** Converts the data of an etcd member. */
  record ImportEtcd() implements Decision {}

  /** Completes the last rename of an interrupted import. */
  record FinishImport() implements Decision {}

  /** Removes all other members from the data. */
  record ForceNewCluster(LatestState state) implements Decision {}

  /** Exits without changing anything. */
  record Refuse(Refusal reason, StartException exception) implements Decision {}

  /**
   * What a start changes in a member's data.
   *
   * @param peerUrls the new ones of a cluster's only member
   * @param ignoredPeers listed by the flags of a cluster's only member
   */
  record Updates(
      boolean deletesExclusion,
      boolean renames,
      Optional<List<String>> peerUrls,
      List<String> ignoredPeers) {}
}
