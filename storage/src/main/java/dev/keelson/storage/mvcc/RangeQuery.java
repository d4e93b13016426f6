package dev.keelson.storage.mvcc;

/**
 * The parameters of a range read. Build one with {@link #all} and the {@code with} methods.
 *
 * @param revision 0 or less for the latest
 * @param limit 0 or less for no limit
 * @param filters bounds on revisions, applied after counting
 */
public record RangeQuery(
    KeyRange range,
    long revision,
    long limit,
    SortOrder order,
    SortTarget target,
    Projection projection,
    RevisionFilters filters) {

  /** The order; without one, keys are ascending by whatever target (R11). */
  public enum SortOrder {
    NONE,
    ASCEND,
    DESCEND
  }

  /** The field to sort by (R11). */
  public enum SortTarget {
    KEY,
    VERSION,
    CREATE,
    MOD,
    VALUE
  }

  /** The parts of each key to return (R9, R14). */
  public enum Projection {
    FULL,
    KEYS_ONLY,
    COUNT_ONLY
  }

  /** Bounds on revisions; 0 is no bound (R10). */
  public record RevisionFilters(long minMod, long maxMod, long minCreate, long maxCreate) {
    public static final RevisionFilters NONE = new RevisionFilters(0, 0, 0, 0);

    public boolean isActive() {
      return (minMod | maxMod | minCreate | maxCreate) != 0;
    }
  }

  /** All keys of the range at the newest revision, in key order. */
  public static RangeQuery all(KeyRange range) {
    return new RangeQuery(
        range, 0, 0, SortOrder.NONE, SortTarget.KEY, Projection.FULL, RevisionFilters.NONE);
  }

  boolean isInKeyOrder() {
    return target == SortTarget.KEY && order != SortOrder.DESCEND;
  }

  /** Whether it reads the first keys of its range, so that its reader can continue after them. */
  boolean isPage() {
    return limit > 0 && isInKeyOrder() && !filters.isActive();
  }

  RangeQuery withRange(KeyRange newRange) {
    return new RangeQuery(newRange, revision, limit, order, target, projection, filters);
  }

  public RangeQuery withRevision(long newRevision) {
    return new RangeQuery(range, newRevision, limit, order, target, projection, filters);
  }

  public RangeQuery withLimit(long newLimit) {
    return new RangeQuery(range, revision, newLimit, order, target, projection, filters);
  }

  public RangeQuery withProjection(Projection newProjection) {
    return new RangeQuery(range, revision, limit, order, target, newProjection, filters);
  }
}
