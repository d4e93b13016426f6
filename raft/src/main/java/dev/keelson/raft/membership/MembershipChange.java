package dev.keelson.raft.membership;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import java.util.ArrayList;
import java.util.List;

/**
 * A requested change of the members. Any number of them may be added, removed and promoted at once;
 * a voter cannot become a learner.
 *
 * @param id names the change at the member that proposed it, for a refusal
 * @param target the voters and learners at the end. Its version is one above that of the
 *     configuration it was made from, so that it is refused if another change came first
 * @param note for the state machine, which receives it with the first configuration of the change.
 *     A change may consist of the note alone
 */
public record MembershipChange(long id, Configuration target, Bytes note) {

  public MembershipChange {
    Invariant.check(
        !target.voters().isEmpty() && !target.isJoint() && target.joining().isEmpty(),
        "invalid target of a membership change: %s",
        target);
  }

  /**
   * The first configuration of the change (Raft 6, dissertation 4.2.1 and 4.3). New members first
   * become learners, which the present voters decide without them: a new member that was never
   * started must not block the group. Then the voters change, always by joint consensus.
   */
  public Configuration firstStep(Configuration present) {
    if (target.voters().equals(present.voters())) {
      return target;
    }
    boolean strangersEnter = !present.members().containsAll(target.voters());
    if (strangersEnter && target.voters().containsAll(present.voters())) {
      var joining = new ArrayList<>(target.voters());
      joining.removeAll(present.voters());
      return new Configuration(
          target.version(), present.voters(), List.of(), target.learners(), joining);
    }
    return new Configuration(
        target.version(), target.voters(), present.voters(), target.learners(), List.of());
  }

  /** Learners that this change promotes to voters. */
  public List<Long> promoted(Configuration present) {
    return present.learners().stream().filter(target.voters()::contains).toList();
  }

  /** Whether the change is possible at all. */
  public boolean isPossible(Configuration present) {
    return target.version() == present.version() + 1
        && target.learners().stream().noneMatch(id -> present.isVoter(id) || target.isVoter(id));
  }
}
