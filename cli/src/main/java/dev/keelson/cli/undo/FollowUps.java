package dev.keelson.cli.undo;

import java.util.List;

/** The commands that a user may want after a plan. */
interface FollowUps {
  /** The command that writes what is left of a plan. */
  String resume(Goal goal, Plan plan);

  /** The command that reverts the revisions that were written for a plan. */
  String revert(Plan plan, Revisions written);

  /** Lines of advice that follow the command of {@link #revert}. */
  default List<String> afterWrite() {
    return List.of();
  }

  /** Lines of advice for a plan that skips keys because of newer changes. */
  default List<String> afterConflict(Goal goal, Plan plan) {
    return List.of();
  }
}
