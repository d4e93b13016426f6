package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a process without data has been before.
 *
 * @param ids under which it was a member; none of them is ever trusted again (MB-id)
 * @param voted whether it shall vote again
 */
public record Loss(List<Long> ids, boolean voted) {
  public Loss {
    ids = List.copyOf(ids);
  }

  /**
   * What a process of this name has lost, by the members that the others know; empty if it was none
   * of them, or if they cannot tell.
   */
  public static Optional<Loss> of(MemberTable table, String name, List<String> peerUrls) {
    var members = table.members();
    if (members.stream().anyMatch(member -> !member.hasRun() && isAt(member, peerUrls))) {
      return Optional.empty(); // an operator has added it for this start
    }
    var namesakes =
        members.stream().filter(Member::isStarted).filter(m -> m.name().equals(name)).toList();
    // Two, if it lost its data again before the first of them was removed.
    boolean isKnown =
        namesakes.size() == 1
            || (!namesakes.isEmpty() && namesakes.stream().allMatch(m -> isAt(m, peerUrls)));
    return isKnown
        ? Optional.of(
            new Loss(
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
