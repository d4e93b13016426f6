package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Consensus;
import dev.keelson.raft.Input;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.Message;
import dev.keelson.raft.Output;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RaftNode;
import dev.keelson.raft.RandomSource;
import dev.keelson.raft.RestoredState;
import dev.keelson.raft.role.TamperedMember;
import dev.keelson.raft.simulation.RaftMutant;
import java.util.Map;
import java.util.function.Consumer;

/** A deliberate bug: another core, or a change to the replica's private state after each round. */
@SuppressWarnings("ImmutableEnumChecker") // functions without state
enum Mutant {
  NONE(RaftNode::restore),
  RESENDS_TO_EACH_NEW_LEADER(RaftNode::restore, Mutant::resendToNewLeader),
  APPENDS_LATE_FORWARDS(AppendsLateForwards::new),
  RESENDS_AFTER_A_SNAPSHOT(RaftNode::restore, Mutant::forgetSnapshots),
  COUNTS_ITS_UNSYNCED_ENTRIES(RaftMutant.BELIEVES_ITS_DISK),
  READS_BEFORE_A_COMMIT(RaftMutant.READS_IN_ANY_TERM),
  COUNTS_ITSELF_AFTER_REMOVAL(RaftMutant.COUNTS_ITSELF_THOUGH_GONE),
  RESENDS_ON_COMMIT(RaftNode::restore, Mutant::resendOnCommit),
  READS_FROM_A_STOPPED_STORE(RaftNode::restore, Mutant::readFromStoppedStore),
  /** A start on a peer's store resets the WAL to it, even if the WAL continues it. */
  EMPTIES_ITS_WAL(RaftNode::restore);

  final Consensus.Factory cores;
  final Consumer<Member> afterRound;

  Mutant(Consensus.Factory cores) {
    this(cores, _ -> {});
  }

  Mutant(Consensus.Factory cores, Consumer<Member> afterRound) {
    this.cores = cores;
    this.afterRound = afterRound;
  }

  private static void resendToNewLeader(Member member) {
    if (member.status().hasLeader()) {
      resendOlderThan(member, member.status().term());
    }
  }

  /** Does not wait until the store has applied the entries before the new leader's first one. */
  private static void resendOnCommit(Member member) {
    resendOlderThan(member, member.wal.readable().termAt(member.status().commitIndex()));
  }

  private static void resendOlderThan(Member member, long term) {
    Internals.call(held(member), "termApplied", term);
    member.node().offerHeld();
  }

  private static void forgetSnapshots(Member member) {
    for (Object forwarded : TamperedMember.part(held(member), "forwarded", Map.class).values()) {
      TamperedMember.change(forwarded, "mayBeInSnapshot", false);
    }
  }

  private static Object held(Member member) {
    return TamperedMember.part(member.node().loop, "held", Object.class);
  }

  /** Serves each read whose index is committed, whether or not a stopped store has applied it. */
  private static void readFromStoppedStore(Member member) {
    if (member.store.isStopped()) {
      var reads = TamperedMember.part(member.node().loop, "reads", Object.class);
      Internals.call(reads, "applied", member.status().commitIndex());
    }
  }

  /** A leader treats a proposal that was forwarded in an earlier term as one of its own term. */
  private static final class AppendsLateForwards extends TamperedMember {
    AppendsLateForwards(
        RaftConfig config, RestoredState restored, LogReader log, RandomSource random) {
      super(config, restored, log, random);
    }

    @Override
    public Output step(Input input) {
      if (input instanceof Input.Receive(Message.ForwardProposals late)
          && status().isLeader()
          && late.term() < status().term()) {
        return super.step(
            new Input.Receive(
                new Message.ForwardProposals(
                    late.from(), late.to(), status().term(), late.proposals())));
      }
      return super.step(input);
    }
  }
}
