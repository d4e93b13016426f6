package dev.keelson.client;

import dev.keelson.api.etcdserverpb.ResponseHeader;

/**
 * A revision, together with the history that it belongs to. After a restore from a backup, the same
 * revision number can describe other data. Instances are immutable.
 *
 * @see Watches#position
 */
public final class Position {
  private final long clusterId;
  private final String timeline;
  private final long revision;

  /**
   * @param timeline empty if the server does not report one
   */
  Position(ResponseHeader header, String timeline) {
    this.clusterId = header.getClusterId();
    this.timeline = timeline;
    this.revision = header.getRevision();
  }

  public long revision() {
    return revision;
  }

  /** Whether the two are known to belong to different histories. */
  boolean conflictsWith(Position other) {
    return isInOtherCluster(other.clusterId)
        || (hasTimeline() && other.hasTimeline() && !timeline.equals(other.timeline));
  }

  /** A proxy may send responses without a cluster ID. */
  boolean isInOtherCluster(long id) {
    return id != 0 && clusterId != 0 && id != clusterId;
  }

  boolean hasTimeline() {
    return !timeline.isEmpty();
  }

  @Override
  public String toString() {
    return "revision %d of cluster %x%s"
        .formatted(revision, clusterId, hasTimeline() ? " on timeline " + timeline : "");
  }
}
