package dev.keelson.raft.role;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;

/**
 * The latest forwarded requests of each member, by their first proposal. A leader must not append a
 * message twice that the network duplicated (ER-class). Bounded per member.
 */
final class RecentForwards {
  private static final int MAX_REMEMBERED = 4096;

  private static final class Seen {
    final ArrayDeque<Long> order = new ArrayDeque<>();
    final Set<Long> firstProposals = new HashSet<>();
    long highestForgotten = Long.MIN_VALUE;
  }

  private final TreeMap<Long, Seen> byMember = new TreeMap<>();

  /**
   * Whether the request may have been appended. Of forgotten requests only the highest number is
   * known.
   */
  boolean mayContain(long member, long firstProposal) {
    var seen = byMember.get(member);
    return seen != null
        && (firstProposal <= seen.highestForgotten || seen.firstProposals.contains(firstProposal));
  }

  /** Records a request; false if it was recorded before. */
  boolean add(long member, long firstProposal) {
    var seen = byMember.computeIfAbsent(member, unused -> new Seen());
    if (!seen.firstProposals.add(firstProposal)) {
      return false;
    }
    seen.order.addLast(firstProposal);
    if (seen.order.size() > MAX_REMEMBERED) {
      long forgotten = seen.order.removeFirst();
      seen.firstProposals.remove(forgotten);
      seen.highestForgotten = Math.max(seen.highestForgotten, forgotten);
    }
    return true;
  }
}
