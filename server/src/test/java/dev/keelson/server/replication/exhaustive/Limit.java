package dev.keelson.server.replication.exhaustive;

/** A kind of event of which a {@link Scope} allows a limited number, for all members together. */
@SuppressWarnings("EnumOrdinal") // the counts are never stored
enum Limit {
  PUT,
  READ,
  ELECTION,
  STEP_DOWN,
  TRANSFER,
  COMPACTION,
  REMOVAL,
  HUNG_WAL,
  POWER_LOSS,
  CORRUPTION,
  FAILED_READ,
  STORE_LOSS;

  private static final int BITS = 4;

  /** Counts of all kinds share one {@code long}. Adding this value counts one event. */
  long one() {
    return 1L << (BITS * ordinal());
  }

  int countIn(long counts) {
    return (int) (counts >>> (BITS * ordinal())) & ((1 << BITS) - 1);
  }
}
