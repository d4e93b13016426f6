package dev.keelson.simulation;

import java.util.HashMap;
import java.util.Map;

/** Which entry each leader wrote at which index, over the logs of all members. */
final class Places {
  private final Map<Place, Long> entries = new HashMap<>();
  private final Map<Long, Integer> claims = new HashMap<>();

  private record Place(long index, long term) {}

  /** I3: whether every member that has an entry of this term at this index has the same one. */
  boolean isTheSame(long index, long term, long chain) {
    var earlier = entries.putIfAbsent(new Place(index, term), chain);
    if (earlier == null) {
      claims.merge(index, 1, Integer::sum);
    }
    return earlier == null || earlier == chain;
  }

  /**
   * The number of indexes at which so many leaders had different entries (figure 8 of the paper).
   */
  long claimedBy(int leaders) {
    return claims.values().stream().filter(count -> count >= leaders).count();
  }
}
