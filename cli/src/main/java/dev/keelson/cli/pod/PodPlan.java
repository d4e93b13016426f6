package dev.keelson.cli.pod;

import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.MemberTable;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides how a pod starts. It has no side effects.
 *
 * @param states of all possible pods by ordinal; this pod's own is {@link PodState.Unknown}
 */
record PodPlan(
    Pods pods, int ordinal, PodSettings settings, PodVolume.Content own, List<PodState> states) {
  /** The next action. */
  sealed interface Step {
    /** Start the member on its data. */
    record Start(Optional<MemberTable> members) implements Step {}

    /** Move any data aside, and join the running cluster. */
    record Join(int generation, MemberTable members) implements Step {}

    /** Create the cluster of the requested generation: empty for 0, otherwise from a backup. */
    record Create() implements Step {}

    record Wait(String reason) implements Step {}
  }

  Step next() {
    int newest =
        Math.max(
            own.generation(), states.stream().mapToInt(PodState::generation).max().orElseThrow());
    if (settings.generation() > newest) {
      return ordinal == 0 ? create() : waitFor(0, creation());
    }
    if (own.promised() > newest && !isRestoreCancelled()) {
      return new Step.Wait("pod 0 to confirm that restore " + own.promised() + " was cancelled");
    }
    var members = members(newest);
    if (own.generation() == newest && members.filter(this::hasRemovedThisPod).isEmpty()) {
      return new Step.Start(members);
    }
    if (members.isEmpty()) {
      return new Step.Wait("a member with data to start, because this pod has no current data");
    }
    return members.get().peerUrls().contains(pods.peerUrl(ordinal))
        ? new Step.Join(newest, members.get())
        : new Step.Wait("helm upgrade to add this pod to the cluster, which does not list it");
  }

  /** Silence is no evidence: every pod must report that it has stopped, and has no newer data. */
  private Step create() {
    if (settings.generation() == 0 && !settings.bootstrap()) {
      return new Step.Wait("a member with data to start, because initialClusterState is existing");
    }
    for (int other = 1; other < states.size(); other++) {
      boolean agrees =
          switch (states.get(other)) {
            case PodState.Running _ -> false;
            case PodState.Waiting waiting -> waiting.requested() == settings.generation();
            case PodState.Unknown _ -> other >= settings.replicas();
          };
      if (!agrees) {
        return waitFor(other, "agree that this pod may " + creation());
      }
    }
    return new Step.Create();
  }

  private Step waitFor(int other, String action) {
    return new Step.Wait(
        states.get(other) instanceof PodState.Unknown
            ? "pod %d to respond. If it is running, check DNS and peer TLS".formatted(other)
            : "pod %d to %s".formatted(other, action));
  }

  private String creation() {
    return settings.generation() == 0
        ? "create a new cluster"
        : "perform restore " + settings.generation();
  }

  /**
   * After a rollback, pod 0 may still be restoring with this pod's earlier consent. Starting the
   * old data then could leave two clusters running.
   */
  private boolean isRestoreCancelled() {
    return switch (states.getFirst()) {
      case PodState.Running running -> running.generation() != Pods.NONE;
      case PodState.Waiting waiting -> waiting.requested() < own.promised();
      case PodState.Unknown _ -> ordinal == 0;
    };
  }

  private Optional<MemberTable> members(int generation) {
    return states.stream()
        .filter(state -> state instanceof PodState.Running && state.generation() == generation)
        .map(state -> ((PodState.Running) state).members())
        .max(Comparator.comparingLong(MemberTable::version));
  }

  /** A member that was replaced, rather than removed, rejoins without help. */
  private boolean hasRemovedThisPod(MemberTable members) {
    return Lineage.isRemovedByOperator(members, own.memberId());
  }
}
