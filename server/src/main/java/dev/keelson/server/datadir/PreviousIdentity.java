package dev.keelson.server.datadir;

import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The member that a process was before it lost its data.
 *
 * @param ids its earlier IDs, which are never trusted again (MB-id)
 * @param voted whether it becomes a voter again
 */
public record PreviousIdentity(List<Long> ids, boolean voted) {
  public PreviousIdentity {
    ids = List.copyOf(ids);
  }

  /**
   * Finds the member of this name in its peers' table; empty if there is none, or no unique one.
   */
  public static Optional<PreviousIdentity> of(
      MemberTable table, String name, List<String> peerUrls) {
    var members = table.members();
    if (members.stream().anyMatch(member -> !member.hasRun() && isAt(member, peerUrls))) {
      return Optional.empty(); // an operator has added it for this start
    }
    var namesakes =
        members.stream().filter(Member::isStarted).filter(m -> m.name().equals(name)).toList();
    if (namesakes.isEmpty() && members.stream().anyMatch(Member::isStarted)) {
      // The others were restored without it, and have formed a quorum.
      return members.stream()
          .filter(member -> !member.isStarted() && isAt(member, peerUrls))
          .filter(
              member ->
                  member.incarnation() == PeerIncarnations.RESTORED_ELSEWHERE
                      || ServerIdentity.isRestored(table.clusterId(), member.incarnation()))
          .findFirst()
          .map(member -> new PreviousIdentity(List.of(member.id()), !member.learner()));
    }
    // Two, if it lost its data again before the first of them was removed.
    boolean isKnown =
        namesakes.size() == 1
            || (!namesakes.isEmpty() && namesakes.stream().allMatch(m -> isAt(m, peerUrls)));
    return isKnown
        ? Optional.of(
            new PreviousIdentity(
                namesakes.stream().map(Member::id).toList(),
                namesakes.stream().anyMatch(member -> votes(table, member))))
        : Optional.empty();
  }

  private static boolean isAt(Member member, List<String> peerUrls) {
    return Set.copyOf(member.peerUrls()).equals(Set.copyOf(peerUrls));
  }

  /** Also one that was rejoining itself, and had not been promoted yet. */
  private static boolean votes(MemberTable table, Member member) {
    return !member.learner()
        || Lineage.replacedVoter(table, member.id())
        || member.clientUrls().isEmpty();
  }
}
