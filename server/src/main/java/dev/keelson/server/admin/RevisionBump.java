package dev.keelson.server.admin;

import dev.keelson.server.bootstrap.restore.RestoreException;
import java.util.Optional;

/**
 * By how much a restore raises the revision.
 *
 * @param amount 0 keeps the revision
 * @param issued the highest revision that clients are known to have seen; 0 if it is not known
 */
public record RevisionBump(long amount, long issued) {
  /** The same, also above this revision. */
  public RevisionBump above(long revision) {
    return new RevisionBump(amount, Math.max(issued, revision));
  }

  /**
   * The smallest multiple of the amount that leaves half of the amount for revisions that were
   * issued but not saved. Members are restored separately, and a multiple gives them the same
   * result even if they know of slightly different revisions.
   */
  public long from(long restored) throws RestoreException {
    if (amount == 0) {
      return 0;
    }
    try {
      long needed = Math.addExact(Math.max(0, issued - restored), Math.ceilDiv(amount, 2));
      long bump = Math.multiplyExact(Math.ceilDiv(needed, amount), amount);
      return Math.addExact(restored, bump) - restored;
    } catch (ArithmeticException e) {
      throw new RestoreException("the bumped revision would exceed the limit of " + Long.MAX_VALUE);
    }
  }

  Optional<String> warning(long restored) throws RestoreException {
    long bump = from(restored);
    if (bump > amount) {
      return Optional.of(
          ("raised the revision by %d instead of %d, because revision %d was already issued. Every"
                  + " member must be restored to revision %d. If the restored cluster is already"
                  + " running, start this member with an empty data directory instead")
              .formatted(bump, amount, issued, restored + bump));
    }
    return amount > 0 && issued == 0
        ? Optional.of(
            ("the source does not show which later revisions were issued. If clients may have seen"
                 + " revision %d or higher, as after an earlier bumped restore, restore again with"
                 + " --above-revision=THEIR_REVISION")
                .formatted(restored + bump))
        : Optional.empty();
  }
}
