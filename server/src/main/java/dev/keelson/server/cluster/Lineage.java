package dev.keelson.server.cluster;

import java.util.List;
import java.util.Optional;

/**
 * Relates the ids that one member has had. An automatic replacement keeps the low 32 bits of the
 * id, while an operator's {@code member add} draws all of them. So the member table shows whether
 * an id was replaced or removed, without a field that older releases would drop.
 */
public final class Lineage {
  private static final long KEPT = 0xffffffffL;

  /** Set in the id of a replacement for a voter, which starts as a learner like any other. */
  private static final long VOTER = KEPT + 1;

  private Lineage() {}

  /** A new id for the member that had the given one. */
  public static long next(long lost, boolean voter, long random) {
    long id = (random & ~(KEPT | VOTER)) | (voter ? VOTER : 0) | (lost & KEPT);
    return id == lost || id == 0 ? id ^ Long.MIN_VALUE : id;
  }

  /** Whether these are two different ids of one member. */
  public static boolean areRelated(long one, long other) {
    return one != other && (one & KEPT) == (other & KEPT);
  }

  /** The current members that are the same member under another id. */
  public static List<Member> relatives(MemberTable table, long id) {
    return table.members().stream().filter(member -> areRelated(member.id(), id)).toList();
  }

  /** The member that replaced a removed id; empty if an operator removed it. */
  public static Optional<Member> successor(MemberTable table, long removed) {
    return relatives(table, removed).stream().findFirst();
  }

  /** Whether the ID was removed, and not replaced. */
  public static boolean isRemovedByOperator(MemberTable table, long id) {
    return table.isRemoved(id) && successor(table, id).isEmpty();
  }

  /** As {@link #replacedVoter}, but also while the old id has not been removed yet. */
  public static boolean succeedsVoter(MemberTable table, long id) {
    return replacedVoter(table, id) || ((id & VOTER) != 0 && !relatives(table, id).isEmpty());
  }

  /** Whether this id has replaced a voter, even if it has not been promoted yet. */
  public static boolean replacedVoter(MemberTable table, long id) {
    return (id & VOTER) != 0 && table.removed().stream().anyMatch(old -> areRelated(old, id));
  }
}
