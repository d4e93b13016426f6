package dev.keelson.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Consensus;
import dev.keelson.raft.Effect;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.Input;
import dev.keelson.raft.Message;
import dev.keelson.raft.Output;
import dev.keelson.raft.PeerProgress;
import dev.keelson.raft.RaftNode;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.state.auth.Caller.User;
import java.util.List;
import java.util.function.UnaryOperator;

/** Members that apply the log by more than its content: mutants 57, 59 and 60. */
final class ApplyBugs {
  private static final Caller MEMBER = Caller.newBuilder().setMember(true).build();

  private ApplyBugs() {}

  /** 57: rounds the end of a lease by the clock of the member that applies the grant. */
  static Consensus.Factory roundsByItsClock(SimulatedMember by) {
    return each(
        command -> {
          if (!command.hasLeaseGrant()) {
            return command;
          }
          var grant = command.getLeaseGrant().toBuilder();
          long end = by.virtualSeconds() + grant.getTtlSeconds();
          return command.toBuilder()
              .setLeaseGrant(grant.setTtlSeconds(grant.getTtlSeconds() + end % 2))
              .build();
        });
  }

  /** 59: checks permissions by the users and roles that the member has published at that moment. */
  static Consensus.Factory judgesByWhatItHasAtHand(SimulatedMember by) {
    return each(
        command -> {
          var caller = command.getCaller();
          if (!command.hasPut() || !caller.hasUser() || by.life().isEmpty()) {
            return command;
          }
          var atHand = by.life().get().core().store().auth().published().current();
          boolean refused =
              atHand
                  .keyPermissions(new User(caller.getUser(), caller.getAuthRevision()))
                  .mayWrite(Bytes.wrap(command.getPut().getKey().toByteArray()), Bytes.EMPTY)
                  .isPresent();
          return command.toBuilder()
              .setCaller(refused ? Caller.getDefaultInstance() : MEMBER)
              .build();
        });
  }

  /** 60: spreads a batch over several threads, of which the last finishes first. */
  static Consensus.Factory appliesAsThreadsFinish() {
    return applying(List::reversed);
  }

  private static Consensus.Factory each(UnaryOperator<Command> mistake) {
    return applying(commands -> commands.stream().map(mistake).toList());
  }

  /** Sends acknowledgements without waiting for the WAL, as committed entries are applied. */
  static Consensus.Factory acknowledgesAtOnce() {
    return altering(
        effect ->
            effect instanceof Effect.SendAfterDurable(Message.AppendAccepted accepted, _)
                ? new Effect.Send(accepted)
                : effect);
  }

  private static Consensus.Factory applying(UnaryOperator<List<Command>> mistake) {
    return altering(
        effect ->
            effect instanceof Effect.Apply(var entries) ? Altered.apply(entries, mistake) : effect);
  }

  private static Consensus.Factory altering(UnaryOperator<Effect> mistake) {
    return (config, state, log, random) ->
        new Altered(RaftNode.restore(config, state, log, random), mistake);
  }

  /** Correct consensus, but with other effects. */
  private record Altered(Consensus sound, UnaryOperator<Effect> mistake) implements Consensus {
    @Override
    public Output step(Input input) {
      var output = sound.step(input);
      return new Output(output.effects().stream().map(mistake).toList(), output.status());
    }

    private static Effect apply(List<Entry> entries, UnaryOperator<List<Command>> mistake) {
      var commands =
          mistake
              .apply(entries.stream().filter(Altered::isCommand).map(Altered::command).toList())
              .iterator();
      return new Effect.Apply(
          entries.stream()
              .map(entry -> isCommand(entry) ? with(entry, commands.next()) : entry)
              .toList());
    }

    private static boolean isCommand(Entry entry) {
      return entry.type() == EntryType.COMMAND;
    }

    private static Command command(Entry entry) {
      var payload = entry.payload();
      try {
        return Command.parser()
            .parseFrom(payload.backingArray(), payload.backingOffset(), payload.length());
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException(e);
      }
    }

    private static Entry with(Entry entry, Command command) {
      return new Entry(
          entry.term(), entry.index(), EntryType.COMMAND, Bytes.wrap(command.toByteArray()));
    }

    @Override
    public RaftStatus status() {
      return sound.status();
    }

    @Override
    public List<PeerProgress> progress() {
      return sound.progress();
    }
  }
}
