package dev.keelson.simulation;

import dev.keelson.raft.PeerProgress;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** What the members could do under the present faults, whatever they believe or have decided. */
record Quorums(World world) {
  /** Whether a majority can sync its WALs, is fully connected, and has a working store. */
  boolean hasConnectedMajority() {
    var able = running().stream().filter(Quorums::syncs).toList();
    return IntStream.range(1, 1 << able.size())
        .mapToObj(
            bits ->
                IntStream.range(0, able.size())
                    .filter(i -> (bits >> i & 1) == 1)
                    .mapToObj(able::get)
                    .toList())
        .anyMatch(
            group ->
                isQuorum(group)
                    && group.stream().anyMatch(Quorums::applies)
                    && group.stream().allMatch(one -> reached(one, _ -> true).containsAll(group)));
  }

  /** Whether the member could win an election with the votes of these members. */
  boolean canElect(MemberLife candidate, Predicate<MemberLife> votes) {
    return syncs(candidate) && isQuorum(reached(candidate, votes.and(Quorums::syncs)));
  }

  /** Whether the others commit without this member, under their leader or a new one. */
  boolean canCommitWithout(MemberLife absent) {
    return running().stream()
        .filter(life -> life != absent && (syncs(life) || life.status().isLeader()))
        .anyMatch(life -> isQuorum(reached(life, one -> one != absent && syncs(one))));
  }

  /** A member whose WAL hung before the election cannot store the term, and so never responds. */
  boolean hearsMajority(MemberLife leader) {
    var silent =
        leader.core().progress().stream()
            .filter(peer -> !peer.recentlyActive())
            .map(PeerProgress::id)
            .toList();
    return running().contains(leader)
        && isQuorum(reached(leader, life -> !life.isSuspended() && !silent.contains(life.id())));
  }

  boolean hasMajorityWithDiskSpace() {
    return world
        .monitor()
        .configurations()
        .canDecide(id -> world.find(id).filter(world.lowDisks()::isLow).isEmpty());
  }

  List<MemberLife> running() {
    return world.members().stream()
        .filter(member -> !member.isPaused())
        .flatMap(member -> member.life().stream())
        .toList();
  }

  /** Includes the member itself, if it passes the filter. */
  private List<MemberLife> reached(MemberLife from, Predicate<MemberLife> filter) {
    return running().stream()
        .filter(filter)
        .filter(to -> to == from || world.network().passes(from.id(), to.id()))
        .toList();
  }

  private boolean isQuorum(List<MemberLife> group) {
    return world
        .monitor()
        .configurations()
        .canDecide(id -> group.stream().anyMatch(life -> life.id() == id));
  }

  private static boolean syncs(MemberLife life) {
    return life.stalledFor(LastingFault.WAL) <= 0;
  }

  static boolean applies(MemberLife life) {
    return life.stalledFor(LastingFault.APPLY) <= 0 && !life.hasBadBlock();
  }
}
