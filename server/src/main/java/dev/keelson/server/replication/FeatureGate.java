package dev.keelson.server.replication;

import dev.keelson.api.command.Capabilities;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.cluster.version.Features;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.journal.CommandWriter;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gives a client's command a feature level if it needs one and all members support it (UP-level).
 * Other commands stay at the base level, so a cluster that never needed more can be rolled back
 * without preparation. Thread-safe.
 */
public final class FeatureGate implements Replica {
  private static final FeatureLevel LARGE = FeatureLevel.LARGE_REQUESTS;

  /** Every heap that a member runs with has room for this, so ordinary commands skip the check. */
  private static final int ALWAYS_FITS_BYTES = 2 << 20;

  private final Replica replica;
  private final Supplier<Capabilities> usable;
  private final Function<FeatureLevel, Optional<String>> obstacle;

  /** The lease of the last command that needed a second attempt; 0 if it had none. */
  private volatile long largeLease;

  /**
   * Wraps a replica.
   *
   * @param usable what all members support at the moment
   * @param obstacle why a level cannot be used at the moment; empty if it can
   */
  public FeatureGate(
      Replica replica,
      Supplier<Capabilities> usable,
      Function<FeatureLevel, Optional<String>> obstacle) {
    this.replica = replica;
    this.usable = usable;
    this.obstacle = obstacle;
  }

  @Override
  public void propose(Command command, Completion<ApplyResult> completion) {
    int bytes = CommandWriter.sizeWithout(command);
    if (command.getQuota().getSet().hasClient() || command.getQuota().hasDeleteClient()) {
      proposeAt(FeatureLevel.CLIENT_QUOTAS, "quotas of clients need", command, completion);
    } else if (command.hasQuota()) {
      proposeAt(FeatureLevel.QUOTAS, "quotas need", command, completion);
    } else if (command.hasMigration()) {
      proposeAt(FeatureLevel.STANDBY, "a standby needs", command, completion);
    } else if (bytes > ALWAYS_FITS_BYTES && bytes > Features.maxCommandBytes(usable.get())) {
      completion.complete(new Outcome.Failure<>(EtcdError.REQUEST_EXCEEDS_HEAP));
    } else if (command.getOnStandby()) {
      proposeAt(FeatureLevel.STANDBY, "a standby needs", command, completion);
    } else if (bytes > Features.BASE_COMMAND_BYTES
        || (largeLease != 0 && leaseOf(command) == largeLease && hasLevel())) {
      replica.propose(LARGE.mark(command), completion);
    } else {
      replica.propose(command, new FirstAttempt(command, completion));
    }
  }

  private void proposeAt(
      FeatureLevel level, String needs, Command command, Completion<ApplyResult> completion) {
    var reason = obstacle.apply(level);
    if (reason.isEmpty()) {
      replica.propose(level.mark(command), completion);
    } else {
      var message =
          "etcdserver: %s feature level %d on every member, but %s"
              .formatted(needs, level.number(), reason.get());
      completion.complete(
          new Outcome.Success<>(new ApplyResult.Rejected(StatusCode.FAILED_PRECONDITION, message)));
    }
  }

  /** Only apply can count the keys. A refused command has had no effect, so it can be repeated. */
  private final class FirstAttempt implements Completion<ApplyResult> {
    private final Command command;
    private final Completion<ApplyResult> caller;

    FirstAttempt(Command command, Completion<ApplyResult> caller) {
      this.command = command;
      this.caller = caller;
    }

    @Override
    public void complete(Outcome<ApplyResult> outcome) {
      if (outcome instanceof Outcome.Success<ApplyResult>(ApplyResult.Refused(var error))
          && error == EtcdError.TOO_MANY_CHANGES
          && hasLevel()) {
        largeLease = leaseOf(command);
        replica.propose(LARGE.mark(command), caller);
      } else {
        caller.complete(outcome);
      }
    }

    @Override
    public boolean isCancelled() {
      return caller.isCancelled();
    }

    @Override
    public boolean allowsResend() {
      return caller.allowsResend();
    }
  }

  private boolean hasLevel() {
    return usable.get().getFeatureLevel() >= LARGE.number();
  }

  /** The first lease that the command attaches a key to; 0 if there is none. */
  private static long leaseOf(Command command) {
    var inTxn = command.getTxn().getSuccessList().stream().map(RequestOp::getRequestPut);
    return Stream.concat(Stream.of(command.getPut()), inTxn)
        .mapToLong(put -> put.getLease())
        .filter(lease -> lease != 0)
        .findFirst()
        .orElse(0);
  }

  @Override
  public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
    replica.proposeAsLeader(command, completion);
  }

  @Override
  public void awaitReadIndex(Completion<Long> completion) {
    replica.awaitReadIndex(completion);
  }

  @Override
  public RaftStatus status() {
    return replica.status();
  }

  @Override
  public boolean isShedding() {
    return replica.isShedding();
  }

  @Override
  public boolean isCutOff() {
    return replica.isCutOff();
  }

  @Override
  public boolean hasCorruptStore() {
    return replica.hasCorruptStore();
  }

  @Override
  public void servesSerializableRead() {
    replica.servesSerializableRead();
  }

  @Override
  public Capabilities commonCapabilities() {
    return usable.get();
  }
}
