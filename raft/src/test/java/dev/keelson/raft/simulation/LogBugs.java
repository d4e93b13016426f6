package dev.keelson.raft.simulation;

import dev.keelson.raft.Effect;
import dev.keelson.raft.Entry;
import dev.keelson.raft.Input;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.Message;
import dev.keelson.raft.Output;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RandomSource;
import dev.keelson.raft.RestoredState;
import java.util.ArrayList;
import java.util.List;

/** Bugs in what is copied, counted and applied, by their numbers in docs/internals/testing.md. */
final class LogBugs {
  private LogBugs() {}

  /** Mutant 3: entries are acknowledged before they are durable. */
  static final class AcknowledgesBeforeDurable extends AlteredCore {
    AcknowledgesBeforeDurable(
        RaftConfig config, RestoredState state, LogReader log, RandomSource random) {
      super(config, state, log, random);
    }

    @Override
    Effect done(Effect effect) {
      return effect instanceof Effect.SendAfterDurable(Message.AppendAccepted message, _)
          ? new Effect.Send(message)
          : effect;
    }
  }

  /** Mutant 4: a leader counts itself before its disk has synced. */
  static final class BelievesItsDisk extends AlteredCore {
    private long handedOver;
    private long believed;

    BelievesItsDisk(RaftConfig config, RestoredState state, LogReader log, RandomSource random) {
      super(config, state, log, random);
    }

    @Override
    public Output step(Input input) {
      if (input instanceof Input.Persisted(var sequence)) {
        believed = Math.max(believed, sequence);
        return sound.step(new Input.Persisted(believed));
      }
      var output = sound.step(input);
      for (var effect : output.effects()) {
        if (effect instanceof Effect.Append append) {
          handedOver = append.sequence(); // readable in the log from the next step on
          return output;
        }
      }
      if (!output.status().isLeader() || believed >= handedOver) {
        return output;
      }
      believed = handedOver;
      var next = sound.step(new Input.Persisted(believed));
      var effects = new ArrayList<>(output.effects());
      effects.addAll(next.effects());
      return new Output(effects, next.status());
    }
  }

  /** Mutant 10: a member acknowledges the end of its log rather than the part that was compared. */
  static final class AcknowledgesItsOwnEnd extends AlteredCore {
    AcknowledgesItsOwnEnd(
        RaftConfig config, RestoredState state, LogReader log, RandomSource random) {
      super(config, state, log, random);
    }

    @Override
    Message sent(Message message) {
      return message instanceof Message.AppendAccepted answer
          ? new Message.AppendAccepted(
              answer.from(), answer.to(), answer.term(), sound.status().lastIndex())
          : message;
    }
  }

  /** Mutant 13: entries are accepted although the one before them differs from the leader's. */
  static final class SkipsTheMatchCheck extends AlteredCore {
    SkipsTheMatchCheck(RaftConfig config, RestoredState state, LogReader log, RandomSource random) {
      super(config, state, log, random);
    }

    @Override
    Message received(Message message) {
      if (message instanceof Message.AppendRequest request) {
        long index = request.previous().index();
        if (index >= log.firstIndex() - 1 && index <= log.lastIndex()) {
          return new Message.AppendRequest(
              request.from(),
              request.to(),
              request.term(),
              new LogPosition(log.termAt(index), index),
              request.entries(),
              request.commit());
        }
      }
      return message;
    }
  }

  /** Mutant 14: a member commits entries that were not compared with the leader's. */
  static final class CommitsUnverified extends AlteredCore {
    private long leaderCommit;
    private boolean isDisguised;

    CommitsUnverified(RaftConfig config, RestoredState state, LogReader log, RandomSource random) {
      super(config, state, log, random);
    }

    @Override
    Message received(Message message) {
      if (message instanceof Message.AppendRequest request) {
        leaderCommit = Math.max(leaderCommit, request.commit());
      }
      long commit = Math.min(leaderCommit, log.lastIndex());
      // A heartbeat commits only verified entries, so it arrives as an append that seems to match.
      isDisguised =
          message instanceof Message.Heartbeat
              && message.term() == status().term()
              && commit > status().commitIndex();
      if (!isDisguised) {
        return message;
      }
      var own = new LogPosition(log.termAt(commit), commit);
      return new Message.AppendRequest(
          message.from(), message.to(), message.term(), own, List.of(), commit);
    }

    @Override
    Message sent(Message message) {
      boolean isAnswer =
          message instanceof Message.AppendAccepted || message instanceof Message.AppendRejected;
      return isDisguised && isAnswer
          ? new Message.HeartbeatResponse(message.from(), message.to(), message.term(), 0)
          : message;
    }
  }

  /** Mutant 21: entries are applied as soon as they are in the log. */
  static final class AppliesUncommitted extends AlteredCore {
    private long handed;

    AppliesUncommitted(RaftConfig config, RestoredState state, LogReader log, RandomSource random) {
      super(config, state, log, random);
      handed = state.appliedIndex();
    }

    @Override
    public Output step(Input input) {
      var output = super.step(input);
      var effects = new ArrayList<Effect>();
      for (var effect : output.effects()) {
        switch (effect) {
          case Effect.Append append -> {
            effects.add(append);
            hand(append.entries(), effects);
          }
          case Effect.Apply(var entries) -> hand(entries, effects);
          case Effect.InstallSnapshot install -> {
            handed = install.snapshot().position().index();
            effects.add(install);
          }
          case Effect.Send _,
              Effect.SendAfterDurable _,
              Effect.ServeRead _,
              Effect.FailRead _,
              Effect.RejectProposals _,
              Effect.ShipSnapshot _ ->
              effects.add(effect);
        }
      }
      return new Output(effects, output.status());
    }

    private void hand(List<Entry> entries, List<Effect> effects) {
      var unseen = entries.stream().filter(entry -> entry.index() > handed).toList();
      if (!unseen.isEmpty()) {
        handed = unseen.getLast().index();
        effects.add(new Effect.Apply(unseen));
      }
    }
  }
}
