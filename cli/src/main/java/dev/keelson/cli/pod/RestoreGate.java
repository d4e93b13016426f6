package dev.keelson.cli.pod;

import java.io.IOException;
import java.util.Collections;
import java.util.List;

/**
 * Decides whether an upgrade or a rollback may change the restore values. Each refusal is an {@link
 * IOException} with a message for the operator.
 *
 * @param applied the settings that the pods have now
 */
record RestoreGate(PodSettings wanted, PodSettings applied) {
  boolean isRollback() {
    return wanted.text("rollback").equals("true");
  }

  /**
   * Returns whether the change starts a restore, whose source must then be checked.
   *
   * @param current {@link Cluster#NONE} if it is unknown
   */
  boolean startsRestore(Cluster current) throws IOException {
    int generation = wanted.generation();
    if (generation == 0 || wanted.requestsSameRestore(applied)) {
      return false;
    }
    if (isRollback()) {
      if (!current.exists()) {
        throw new IOException(
            ("this revision requests restore %d, and no pod confirms that it has run. It could"
                    + " replace all data. Use helm upgrade without the restore values instead")
                .formatted(generation));
      }
      if (current.generation() < generation) {
        throw new IOException(
            ("this revision requests restore %d, which has not run and would replace all data."
                    + " Roll back to another revision, or restore with helm upgrade")
                .formatted(generation));
      }
      return false;
    }
    if (current.generation() >= generation) {
      if (generation < applied.generation()) {
        return false;
      }
      // The pods would ignore a restore whose number is used up, and nobody would notice.
      throw new IOException(
          ("restore %d is complete and never runs again. To restore again, set"
                  + " restore.generation=%d. Otherwise, remove all restore values")
              .formatted(current.generation(), current.generation() + 1));
    }
    if (generation > applied.generation()
        && !Collections.disjoint(applied.selection(), wanted.selection())
        && !wanted.isConfirmed()) {
      throw new IOException(OwnBackups.leftOver(wanted));
    }
    return true;
  }

  /** Whether the pods may be performing a restore that the new values do not request. */
  boolean withdrawsRestore() {
    return applied.generation() > 0 && !wanted.requestsSameRestore(applied);
  }

  /**
   * The size that the current cluster gets. A restore adds the new pods to its own cluster, so a
   * rollback finds the old one without their learners.
   */
  int replicas(boolean startsRestore) {
    return startsRestore ? Math.min(wanted.replicas(), applied.replicas()) : wanted.replicas();
  }

  /**
   * Whether pods may be deleted without removing their members, once the restore is cancelled. A
   * cluster that has stopped for a restore cannot remove any.
   *
   * @param states those of the current pods by ordinal, which are more than the wanted ones
   */
  boolean mayShrinkAfterCancelling(List<PodState> states) {
    int size = wanted.replicas();
    if (!(states.getFirst() instanceof PodState.Waiting first)
        || !first.cluster().exists()
        || first.cluster().generation() >= applied.generation()) {
      return false;
    }
    var hasData = states.stream().map(state -> state.cluster().equals(first.cluster())).toList();
    return !hasData.subList(size, hasData.size()).contains(true)
        || 2 * Collections.frequency(hasData.subList(0, size), true) > applied.replicas();
  }

  /**
   * Called if the withdrawn restore turns out to be complete.
   *
   * @param isFinished whether its cluster serves, and all pods have joined
   */
  void requireAcceptable(Cluster restored, boolean isFinished) throws IOException {
    var _ = startsRestore(restored);
    // Helm rolls back automatically if the other pods take too long to join.
    if (isRollback() && wanted.generation() < applied.generation() && !isFinished) {
      throw new IOException(
          ("restore %d has already replaced the data, and a rollback cannot undo that. Wait until"
                  + " all pods have joined, or change the values with helm upgrade")
              .formatted(restored.generation()));
    }
  }
}
