package dev.keelson.server.maintenance.space;

/** The other members, which may do without this one while its disk is low. */
public interface OtherMembers {
  /** Whether a majority of the voters has room without this member. */
  enum Room {
    ENOUGH,
    TOO_LITTLE,
    /** Some cannot be reached, or look for a leader. */
    UNKNOWN
  }

  Room room();

  /** Tells them how the disk here stands. */
  void tell(boolean low);

  /**
   * This member takes part no more, or again.
   *
   * @return whether it takes part no more: while it leads, it looks for another leader first
   */
  boolean standAside(boolean aside);

  /**
   * Whether this member speaks for another one: it leads, and that one was removed or is not there.
   */
  boolean speaksFor(long member);
}
