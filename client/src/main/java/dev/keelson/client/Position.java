package dev.keelson.client;

import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.timeline.CurrentTimelineResponse;
import dev.keelson.api.timeline.TimelineInfo.Cause;

/**
 * A revision, together with the history that it belongs to. After a restore from a backup, the same
 * revision number can describe other data. Instances are immutable.
 *
 * @see Watches#position
 */
public final class Position {
  private final long clusterId;
  private final String timeline;
  private final boolean isRestored;
  private final long revision;
  private final long sourceClusterId;
  private final String sourceTimeline;

  Position(CurrentTimelineResponse response) {
    this.clusterId = response.getHeader().getClusterId();
    this.timeline = response.getId();
    this.isRestored = response.getCause() == Cause.RESTORE || response.getCause() == Cause.RECOVERY;
    this.revision = response.getHeader().getRevision();
    this.sourceClusterId = response.getSourceClusterId();
    this.sourceTimeline = response.getSourceTimeline();
  }

  /** For a server that reports no timeline. */
  Position(ResponseHeader header) {
    this(CurrentTimelineResponse.newBuilder().setHeader(header).build());
  }

  /** Returns the revision of the store at this position. */
  public long revision() {
    return revision;
  }

  /** Whether a later position is known to belong to another history. */
  boolean conflictsWith(Position later) {
    if (clusterId != 0
        && later.sourceClusterId == clusterId
        && later.sourceTimeline.equals(timeline)) {
      return false; // a migration has copied this history
    }
    // A cluster of an earlier release gets its first timeline ID when it is restored.
    boolean isOtherTimeline =
        hasTimeline() ? later.hasTimeline() && !timeline.equals(later.timeline) : later.isRestored;
    return isOtherTimeline || isInOtherCluster(later.clusterId);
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
