package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.StatusResponse;

/** Refuses a migration of a cluster to itself, whose pause or cut-over would stop its writes. */
public final class DistinctClusters {
  private DistinctClusters() {}

  /**
   * Throws if both are one cluster. The cluster id alone does not prove that: a copy that is
   * restored with the same peer URLs and token can have the same id. So the positions in the Raft
   * log must also be those of one log that is read three times.
   */
  public static void require(Cluster source, Cluster target)
      throws InterruptedException, MigrationException {
    StatusResponse before = status(source);
    StatusResponse other = status(target);
    long id = before.getHeader().getClusterId();
    if (id == 0 || id != other.getHeader().getClusterId()) {
      return;
    }
    StatusResponse after = status(source);
    if (precedes(before, other) && precedes(other, after)) {
      throw new MigrationException(
          ("--endpoints and the argument reach the same cluster (%x): pass the old cluster"
                  + " in --endpoints and the new one as the argument. If they are two clusters,"
                  + " restore the new one with another --initial-cluster-token")
              .formatted(id));
    }
  }

  static long idOf(Cluster cluster) throws InterruptedException {
    return status(cluster).getHeader().getClusterId();
  }

  private static boolean precedes(StatusResponse first, StatusResponse second) {
    return first.getRaftTerm() <= second.getRaftTerm()
        && first.getRaftAppliedIndex() <= second.getRaftIndex();
  }

  private static StatusResponse status(Cluster cluster) throws InterruptedException {
    long _ = Calls.revision(cluster); // a linearizable read makes a lagging member catch up
    return Calls.status(cluster);
  }
}
