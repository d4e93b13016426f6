package dev.keelson.cli.pod;

/**
 * One cluster that the pods have formed.
 *
 * @param generation the number of the restore that created it; 0 if it started empty
 */
record Cluster(long id, int generation) {
  /** No data, or a cluster that these pods did not create. */
  static final Cluster NONE = new Cluster(0, Pods.NONE);

  boolean exists() {
    return generation != Pods.NONE;
  }
}
