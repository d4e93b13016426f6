package dev.keelson.cli.pod;

import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides how a pod starts. It has no side effects.
 *
 * @param template the hash of the template that this pod was created from
 */
record PodPlan(
    Pods pods, int ordinal, String template, PodSettings settings, PodVolume.Content own) {
  /** The next action. */
  sealed interface Step {
    /**
     * Start the member on its data.
     *
     * @param unlessSuperseded a newer cluster may have existed, which only the backups can show
     */
    record Start(Optional<MemberTable> members, boolean unlessSuperseded) implements Step {}

    /** Move any data aside, and join the running cluster. */
    record Join(Cluster cluster, MemberTable members) implements Step {}

    /** Create the cluster of the requested generation: empty for 0, otherwise from a backup. */
    record Create(Cluster replaced) implements Step {}

    /**
     * Ask again later.
     *
     * @param ready pass the probes, because a rolling update must proceed to pod 0
     */
    record Wait(String reason, boolean ready) implements Step {
      Wait(String reason) {
        this(reason, false);
      }
    }
  }

  /** Whether the pod must record its consent to a restore before it publishes its state. */
  boolean mustPromise() {
    return settings.generation()
        > Math.max(0, Math.max(own.cluster().generation(), own.promised()));
  }

  /** Pod 0 is part of every installation, so its data is never that of an earlier one. */
  PodState.Waiting state() {
    return new PodState.Waiting(
        own.cluster(),
        settings.generation(),
        settings.replicas(),
        ordinal > 0
            && own.cluster().exists()
            && !own.installation().equals(settings.installation()),
        !template.equals(settings.template()),
        own.cancelled().contains(settings.request()));
  }

  /**
   * Whether the cluster that was prepared for the earlier settings is still wanted. Pods that were
   * added since have not been asked, and may hold data.
   */
  boolean mayCommit(PodSettings staged) {
    return settings.requestsSameRestore(staged)
        && settings.replicas() == staged.replicas()
        && !state().cancelled()
        && !state().outdated();
  }

  /** Takes the states of all possible pods by ordinal, and ignores that of this pod. */
  Step next(List<PodState> others) {
    var states = new ArrayList<>(others);
    states.set(ordinal, state());
    var current = current(states);
    if (settings.generation() > current.generation()) {
      if (states.getFirst() instanceof PodState.Waiting first && first.outdated()) {
        return new Step.Wait(
            "Kubernetes to update pod 0. If the rolling update does not proceed, delete that pod",
            true);
      }
      return ordinal == 0 ? create(states, current) : waitFor(states, 0, creation());
    }
    var members = members(states, current);
    // Pod 0 creates every cluster, so a higher generation elsewhere does not prove a later restore.
    var ofPodZero = states.getFirst().cluster();
    if (ofPodZero.exists() && !ofPodZero.equals(current)) {
      return new Step.Wait(
          ("you to back up all volumes and then delete the outdated ones, because the pods hold"
                  + " different clusters: %x on pod 0, and %x on others, which may be left from a"
                  + " former installation")
              .formatted(ofPodZero.id(), current.id()));
    }
    if (own.promised() > current.generation() && !isRestoreCancelled(states.getFirst())) {
      return new Step.Wait("pod 0 to confirm that restore " + own.promised() + " was cancelled");
    }
    if (own.cluster().equals(current) && members.filter(this::hasRemovedThisPod).isEmpty()) {
      return start(states, members);
    }
    if (members.isEmpty()) {
      return new Step.Wait("a member with data to start, because this pod has no current data");
    }
    return members.get().peerUrls().contains(pods.peerUrl(ordinal))
        ? new Step.Join(current, members.get())
        : new Step.Wait("helm upgrade to add this pod to the cluster, which does not list it");
  }

  /**
   * Generations order the clusters of one installation. Among those of earlier installations, the
   * lowest ordinal has the newest, because an installation uses the ordinals from 0.
   */
  private Cluster current(List<PodState> states) {
    if (states.getFirst() instanceof PodState.Running first
        && first.cluster().exists()
        && first.members().members().stream().anyMatch(this::isAddedForThisPod)) {
      return first.cluster();
    }
    var withData = states.stream().filter(state -> state.cluster().exists()).toList();
    return withData.stream()
        .filter(state -> !isFormer(state))
        .map(PodState::cluster)
        .reduce((first, next) -> next.generation() > first.generation() ? next : first)
        .or(() -> withData.stream().map(PodState::cluster).findFirst())
        .orElse(Cluster.NONE);
  }

  private boolean isAddedForThisPod(Member member) {
    return member.peerUrls().contains(pods.peerUrl(ordinal)) && !member.hasRun();
  }

  static boolean isFormer(PodState state) {
    return state instanceof PodState.Waiting waiting && waiting.former();
  }

  private Step start(List<PodState> states, Optional<MemberTable> members) {
    // With a smaller size in its settings, pod 0 may be creating a cluster without asking this pod.
    if (members.isEmpty()
        && states.getFirst() instanceof PodState.Waiting first
        && first.replicas() <= ordinal) {
      return waitFor(states, 0, "receive the new replicaCount");
    }
    if (members.isPresent() || states.getFirst().cluster().equals(own.cluster())) {
      return new Step.Start(members, false);
    }
    boolean former = state().former();
    for (int other = 0; former && other < ordinal; other++) {
      if (states.get(other) instanceof PodState.Unknown) {
        return waitFor(states, other, "respond");
      }
    }
    // Without an installation ID, any data may be that of a former installation.
    boolean mayBeFormer = former || settings.installation().isEmpty();
    return new Step.Start(members, mayBeFormer || own.promised() > own.cluster().generation());
  }

  /** Silence is no evidence: every pod must report that it has stopped, and has no newer data. */
  private Step create(List<PodState> states, Cluster current) {
    if (settings.generation() == 0 && !settings.bootstrap()) {
      return new Step.Wait("a member with data to start, because initialClusterState is existing");
    }
    if (state().cancelled()) {
      return new Step.Wait(
          "the values of the upgrade or rollback that cancelled restore %d. If it failed, repeat it"
              .formatted(settings.generation()));
    }
    for (int other = 1; other < states.size(); other++) {
      boolean agrees =
          switch (states.get(other)) {
            case PodState.Running _ -> false;
            case PodState.Waiting waiting -> waiting.requested() == settings.generation();
            case PodState.Unknown _ -> other >= settings.replicas();
          };
      if (!agrees) {
        return waitFor(states, other, "agree that this pod may " + creation());
      }
    }
    return new Step.Create(current);
  }

  private static Step waitFor(List<PodState> states, int other, String action) {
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
  private boolean isRestoreCancelled(PodState first) {
    return switch (first) {
      case PodState.Running running -> running.cluster().exists();
      case PodState.Waiting waiting -> waiting.requested() < own.promised();
      case PodState.Unknown _ -> false;
    };
  }

  private static Optional<MemberTable> members(List<PodState> states, Cluster cluster) {
    return states.stream()
        .filter(state -> state instanceof PodState.Running && state.cluster().equals(cluster))
        .map(state -> ((PodState.Running) state).members())
        .max(Comparator.comparingLong(MemberTable::version));
  }

  /** A member that was replaced, rather than removed, rejoins without help. */
  private boolean hasRemovedThisPod(MemberTable members) {
    return Lineage.isRemovedByOperator(members, own.memberId());
  }
}
