package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;

/** Wrong lessors: mutants 51, 52, 54 and 55 of docs/internals/testing.md. */
final class LeaseBugs {
  private LeaseBugs() {}

  /**
   * Proposes the expiry of a lease without its condition, so that it takes effect whichever leader
   * decided it and whichever lease has the id now. The proposal is held back for a while.
   */
  static final class EndsUnconditionally extends AlteredReplica {
    private static final long STUCK_NANOS = 2_000_000_000;

    private final MemberLife by;
    private final boolean deposed;

    /**
     * @param deposed true for mutant 51, which ignores a change of leaders; false for 55, which
     *     ignores that another lease has the id
     */
    EndsUnconditionally(MemberLife by, Replica sound, boolean deposed) {
      super(sound);
      this.by = by;
      this.deposed = deposed;
    }

    @Override
    public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
      if (!isExpiry(command)) {
        sound.proposeAsLeader(command, completion);
        return;
      }
      var revocation = command.getLeaseRevocation();
      var unconditional =
          command.toBuilder().setLeaseRevocation(revocation.toBuilder().clearExpiry()).build();
      by.plan(
          STUCK_NANOS,
          () -> {
            if ((sound.status().term() != revocation.getExpiry().getTerm()) == deposed) {
              sound.propose(unconditional, completion);
            } else {
              sound.proposeAsLeader(command, completion);
            }
          });
    }
  }

  /** 54: an expired lease loses its keys one after the other. */
  static final class EndsKeyByKey extends AlteredReplica {
    private final MemberLife by;

    EndsKeyByKey(MemberLife by, Replica sound) {
      super(sound);
      this.by = by;
    }

    @Override
    public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
      if (isExpiry(command)) {
        try (var view = by.core().store().openView()) {
          for (var key : view.attachedKeys(command.getLeaseRevocation().getLeaseId())) {
            var bytes = ByteString.copyFrom(key.backingArray(), key.backingOffset(), key.length());
            var delete = DeleteRangeRequest.newBuilder().setKey(bytes);
            sound.proposeAsLeader(Command.newBuilder().setDeleteRange(delete).build(), _ -> {});
          }
        }
      }
      sound.proposeAsLeader(command, completion);
    }
  }

  /** 52: a member that believes to be leader confirms renewals without asking a majority. */
  static final class ConfirmsItself extends AlteredReplica {
    ConfirmsItself(Replica sound) {
      super(sound);
    }

    @Override
    public void awaitReadIndex(Completion<Long> completion) {
      var status = sound.status();
      if (status.isLeader()) {
        completion.complete(new Outcome.Success<>(status.commitIndex()));
      } else {
        sound.awaitReadIndex(completion);
      }
    }
  }

  /** Never proposes the expiry of a lease. */
  static final class NeverEnds extends AlteredReplica {
    NeverEnds(Replica sound) {
      super(sound);
    }

    @Override
    public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
      if (!isExpiry(command)) {
        sound.proposeAsLeader(command, completion);
      }
    }
  }

  private static boolean isExpiry(Command command) {
    return command.hasLeaseRevocation() && command.getLeaseRevocation().hasExpiry();
  }
}
