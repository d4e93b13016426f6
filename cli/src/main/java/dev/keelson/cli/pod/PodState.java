package dev.keelson.cli.pod;

import dev.keelson.server.cluster.MemberTable;

/** What another pod reports. */
sealed interface PodState {
  /** The cluster of its data. */
  Cluster cluster();

  /** It runs a member. */
  record Running(Cluster cluster, MemberTable members) implements PodState {}

  /**
   * It runs no member.
   *
   * @param requested the generation in its settings
   * @param replicas the size in its settings
   * @param former its data was last used by an earlier installation
   * @param outdated Kubernetes has yet to replace it with the current pod template
   * @param cancelled a hook has cancelled the restore in its settings
   */
  record Waiting(
      Cluster cluster,
      int requested,
      int replicas,
      boolean former,
      boolean outdated,
      boolean cancelled)
      implements PodState {}

  /** It does not respond, so it may hold any data. */
  record Unknown() implements PodState {
    @Override
    public Cluster cluster() {
      return Cluster.NONE;
    }
  }
}
