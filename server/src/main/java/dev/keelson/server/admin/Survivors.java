package dev.keelson.server.admin;

import dev.keelson.raft.LogPosition;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.quorum.JointConfig;
import dev.keelson.raft.quorum.Vote;
import dev.keelson.raft.quorum.VoteResult;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.datadir.RecoveryException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The stopped members that are left of a cluster, compared as an election compares them: the newest
 * has the highest last term, and of these the longest log.
 */
public final class Survivors {
  private static final Comparator<StoppedMember> BY_AGE =
      Comparator.comparing(
          StoppedMember::last,
          Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index));

  private final List<StoppedMember> all;
  private final StoppedMember newest;

  private Survivors(List<StoppedMember> all, StoppedMember newest) {
    this.all = List.copyOf(all);
    this.newest = newest;
  }

  /**
   * Compares members, of which there must be one at least.
   *
   * @throws RecoveryException if they are not what is left of one cluster
   */
  public static Survivors of(List<StoppedMember> members) throws RecoveryException {
    var newest = members.stream().max(BY_AGE).orElseThrow();
    for (var other : members) {
      if (other != newest) {
        requireOneCluster(newest, other);
        requireOneHistory(newest, other);
      }
    }
    newest.requireMembership();
    return new Survivors(members, newest);
  }

  private static void requireOneCluster(StoppedMember newest, StoppedMember other)
      throws RecoveryException {
    if (newest.clusterId() != other.clusterId()) {
      throw new RecoveryException(
          "%s and %s belong to different clusters, %x and %x"
              .formatted(newest.dataDir(), other.dataDir(), newest.clusterId(), other.clusterId()));
    }
    if (newest.id() == other.id()) {
      throw new RecoveryException(
          ("%s and %s both belong to member %s: one is a copy and may be outdated; pass"
                      + " only the directory that was used")
                  .formatted(newest.dataDir(), other.dataDir(), newest.name())
              + " last");
    }
  }

  /** What one knows as committed, the other must have, as far as its log goes. */
  private static void requireOneHistory(StoppedMember newest, StoppedMember other)
      throws RecoveryException {
    long common = Math.min(newest.commit(), other.commit());
    if (other.hasRemoved(newest.id())
        || newest.differsAt(common, other)
        || newest.knowsOtherDisksThan(other)) {
      throw new RecoveryException(
          ("%s and %s have diverged, and each has changes that the other lacks: compare"
                  + " their revisions and last writes, then run 'keelson recover' with only the"
                  + " directory that you want to keep")
              .formatted(newest.dataDir(), other.dataDir()));
    }
    if (newest.hasRemoved(other.id())) {
      throw new RecoveryException(
          "%s was removed from the cluster according to %s: omit %s"
              .formatted(other.name(), newest.name(), other.dataDir()));
    }
  }

  /** The one that an election among them would choose. */
  public StoppedMember newest() {
    return newest;
  }

  public List<StoppedMember> all() {
    return all;
  }

  /** The voters that are not among them. */
  public List<Member> missing() {
    return others().stream()
        .filter(
            member -> newest.latest().configuration().isVoter(member.id()) && !isHere(member.id()))
        .toList();
  }

  /** All members but the newest, which are to be added again. */
  public List<Member> others() {
    return newest.latest().others(newest.id());
  }

  private boolean isHere(long id) {
    return all.stream().anyMatch(member -> member.id() == id);
  }

  /** Whether they can go on as they are, without giving up anybody. */
  public boolean areMajority() {
    var configuration = newest.latest().configuration();
    boolean emptyOnesVote = missing().isEmpty() || configuration.voters().size() % 2 == 0;
    return canDecide(configuration, emptyOnesVote ? this::isHere : this::hasData);
  }

  /** An empty member may have lost its disk, and so withholds its vote (MB-id). */
  private boolean hasData(long id) {
    return all.stream()
        .anyMatch(member -> member.id() == id && (member == newest || member.last().index() > 0));
  }

  /**
   * Whether the missing ones may have acknowledged writes that no survivor has: if they could
   * decide alone.
   */
  public boolean mayLackWrites() {
    return canDecide(newest.latest().configuration(), id -> !hasData(id));
  }

  public boolean isQuorum(List<Member> members) {
    return canDecide(
        newest.latest().configuration(),
        id -> members.stream().anyMatch(member -> member.id() == id));
  }

  private static boolean canDecide(Configuration configuration, LongPredicate members) {
    return JointConfig.of(configuration).result(id -> members.test(id) ? Vote.YES : Vote.NO)
        == VoteResult.WON;
  }

  /** Makes the newest the only member of the cluster. */
  public void recover(long raiseRevision) throws IOException {
    recoverOn(newest, raiseRevision);
  }

  /** The same with one that is chosen otherwise; for tests that must notice it. */
  public void recoverOn(StoppedMember chosen, long raiseRevision) throws IOException {
    long term =
        all.stream().mapToLong(member -> member.log().hardState().term()).max().orElseThrow();
    chosen.becomeOnlyMember(term + 1, raiseRevision);
  }
}
