package dev.keelson.server.bootstrap;

import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.recovery.OfflineChange;
import dev.keelson.server.bootstrap.recovery.StoppedMember;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.Flag;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start of a restored or copied data directory whose name or peer URLs differ from the flags.
 * As in etcd, the data decides which member this is. Unlike in etcd, the start is refused if it
 * would run a member twice or split a member from its running cluster.
 */
final class Relocation {
  private static final Logger log = LoggerFactory.getLogger(Relocation.class);

  private static final Duration ASK = Duration.ofSeconds(2);

  /** Twice the longest pause between a peer's connection attempts. */
  private static final Duration LISTEN = Duration.ofSeconds(2);

  /** A caller's claims are unverified, so only this many of its URLs are queried. */
  private static final int MAX_CLAIMED_URLS = 4;

  /** What a restore records if it is given no peer URL. */
  private static final List<String> DEFAULT_URLS =
      List.of(Flag.INITIAL_ADVERTISE_PEER_URLS.defaultText());

  private final ServerConfig config;
  private final StartupContext context;
  private final MemberStorage storage;
  private final ServerIdentity identity;
  private final String name;
  private final String recordedName;
  private final List<String> advertised;

  Relocation(ServerConfig config, StartupContext context, MemberStorage storage)
      throws IOException {
    this.config = config;
    this.context = context;
    this.storage = storage;
    this.identity = storage.identity();
    this.name = config.identity().name();
    this.recordedName =
        MemberFile.read(context.disk(), storage.files().home()).orElseThrow().name();
    this.advertised =
        config.listeners().advertisePeerUrls().stream().map(MemberUrl::toString).sorted().toList();
  }

  /**
   * Checks the opened data, and records the member's new name and peer URLs.
   *
   * @throws StartException if the member must not start; nothing was changed then
   */
  void run() throws IOException, StartException {
    var stored = storage.store().members().table().find(identity.memberId());
    if (!isRenamed() && !isNewlyRestored() && stored.filter(this::hasMoved).isEmpty()) {
      return;
    }
    // The store may lack the latest membership changes, which are only in the WAL.
    var content =
        StoppedMember.contentOf(
            storage.store().current(), storage.store().members(), storage.wal());
    var self = content.members().find(identity.memberId());
    if (self.isEmpty()) {
      return; // it was added, and has not received that entry yet
    }
    if (content.configuration().members().equals(Set.of(identity.memberId()))) {
      startAlone(self.get(), content);
    } else if (hasMoved(self.get())) {
      requireNoOtherMembersPlace(self.get(), content.members());
      requireOriginalStopped(self.get());
    }
    if (isRenamed()) {
      log.info("renaming member from={} to={}", recordedName, name);
      new MemberFile(identity, name).write(context.disk(), storage.files().home());
    }
  }

  private boolean isRenamed() {
    return !recordedName.equals(name);
  }

  /** The flags may spell the address in two ways, of which the cluster knows one. */
  private boolean hasMoved(Member self) {
    return Collections.disjoint(self.peerUrls(), advertised)
        && Collections.disjoint(self.peerUrls(), BootstrapPlan.ownPeerUrls(config));
  }

  private boolean isNewlyRestored() {
    var wal = storage.wal();
    return RestoredRevision.of(identity, wal.base()).isPresent()
        && wal.lastIndex() == wal.base().index();
  }

  // ---- The only member of its cluster -----------------------------------------------------------

  private void startAlone(Member self, StoppedMember.Content content)
      throws IOException, StartException {
    boolean takesUrls = hasMoved(self) && mayReplace(self.peerUrls());
    if (!config.membership().forceNewCluster() && (takesUrls || isRenamed() || isNewlyRestored())) {
      requireNoSplit(takesUrls);
    }
    if (takesUrls) {
      log.info(
          "updating the peer URLs of the only member from={} to={}", self.peerUrls(), advertised);
      OfflineChange.updatePeerUrls(storage.wal(), content.configuration(), self.id(), advertised);
    }
  }

  /**
   * An ordinary restart must keep the URLs: they may come from {@code member update}, while the
   * flags are outdated. A member also never moves from TLS to plain text automatically.
   */
  private boolean mayReplace(List<String> recorded) {
    boolean isNewPlace =
        recorded.equals(DEFAULT_URLS)
            || isRenamed()
            || isNewlyRestored()
            || config.membership().forceNewCluster();
    return isNewPlace
        && !advertised.equals(DEFAULT_URLS)
        && (!PeerUrl.anySecure(recorded) || advertised.stream().allMatch(PeerUrl::isHttps));
  }

  private void requireNoSplit(boolean isNewAddress) throws StartException {
    var own = BootstrapPlan.ownPeerUrls(config);
    var peers =
        config.initialCluster().peerUrls().values().stream()
            .flatMap(List::stream)
            .filter(url -> !own.contains(url))
            .toList();
    requireNotExpectedBy(peers);
    if (isNewAddress) {
      // The flags of a cluster's first member often list no peers, but the peers keep calling it.
      var claimed = context.lookup().awaitCaller(config, MemberLookup.ANY_CLUSTER, LISTEN);
      requireNotExpectedBy(claimed.stream().limit(MAX_CLAIMED_URLS).toList());
    }
    if (!peers.isEmpty()) {
      log.warn(
          "starting a single-member cluster, although --initial-cluster also lists {}: the data"
              + " directory has no other members. Do not start them with their old data; add them"
              + " with 'member add', or restore every member with the same --initial-cluster",
          String.join(",", peers));
    }
  }

  private void requireNotExpectedBy(List<String> urls) throws StartException {
    var running =
        urls.parallelStream()
            .filter(url -> context.lookup().ask(url, ASK).filter(this::wouldSplit).isPresent())
            .findFirst();
    if (running.isPresent()) {
      throw new StartException(
          ("cannot start member %s: %s holds a single-member cluster, but the member at %s is"
                  + " running, so there would be two separate clusters. To rejoin the running"
                  + " cluster, start this member with an empty data directory. To restore the"
                  + " cluster, stop all members and restore each with its --name and the same"
                  + " --initial-cluster. To run this data separately, add --force-new-cluster")
              .formatted(name, config.identity().dataDir(), running.get()));
    }
  }

  private boolean wouldSplit(MemberTable theirs) {
    // With the same ID it is a copy of this directory, or a cluster that has grown since the copy.
    return theirs.clusterId() == identity.clusterId()
        || theirs.members().stream().anyMatch(this::hasConfiguredPlace);
  }

  private boolean hasConfiguredPlace(Member member) {
    return member.name().equals(name) || !Collections.disjoint(member.peerUrls(), advertised);
  }

  // ---- One of several members -------------------------------------------------------------------

  /** Two members' volumes were mixed up. Addresses alone may be swapped, as between pods. */
  private void requireNoOtherMembersPlace(Member self, MemberTable members) throws StartException {
    if (isRenamed()
        && members.members().stream()
            .anyMatch(other -> other.id() != self.id() && hasConfiguredPlace(other))) {
      throw new StartException(
          ("%s belongs to member '%s' with peer URLs %s, but this member is configured as '%s'"
                  + " with %s, which is another member of the same cluster")
              .formatted(
                  config.identity().dataDir(),
                  recordedName,
                  String.join(",", self.peerUrls()),
                  name,
                  String.join(",", advertised)));
    }
  }

  private void requireOriginalStopped(Member self) throws StartException {
    for (String url : self.peerUrls()) {
      if (context.lookup().isRunning(identity, url, ASK)) {
        throw new StartException(
            ("cannot start member %s: %s is a copy of the data of member %x, which is running at"
                    + " %s. Stop that process first. To add a member instead, run 'member add' and"
                    + " use an empty data directory. To run the copy as a separate cluster, add"
                    + " --force-new-cluster")
                .formatted(name, config.identity().dataDir(), self.id(), url));
      }
    }
  }
}
