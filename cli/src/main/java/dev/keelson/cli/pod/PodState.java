package dev.keelson.cli.pod;

import dev.keelson.server.cluster.MemberTable;

/** What another pod reports. */
sealed interface PodState {
  /** The generation of its data, or {@link Pods#NONE}. */
  int generation();

  /** It runs a member. */
  record Running(int generation, MemberTable members) implements PodState {}

  /**
   * It runs no member.
   *
   * @param requested the generation in its settings
   */
  record Waiting(int generation, int requested) implements PodState {}

  /** It does not respond, so it may hold any data. */
  record Unknown() implements PodState {
    @Override
    public int generation() {
      return Pods.NONE;
    }
  }
}
