package dev.keelson.server.replication;

import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.quota.QuotaCommand;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.quota.QuotaRegister;
import java.util.concurrent.TimeUnit;

/**
 * Proposes the steps that count existing keys for new quotas ("keelson-quota"), one at a time and
 * only on the leader. The progress is replicated state, so any leader can continue the count.
 */
public final class QuotaCountProposer extends ReportingRound {
  private static final String WORKER = "keelson-quota";
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final QuotaRegister quotas;
  private final Command step;
  private final Replica replica;
  private final Worker worker;
  private volatile boolean proposed;
  private volatile boolean stepApplied;

  private QuotaCountProposer(
      QuotaRegister quotas, int stepKeys, Replica replica, MemberFailure failure, Worker worker) {
    super(cause -> failure.memberFailed(WORKER, cause));
    this.quotas = quotas;
    this.step =
        FeatureLevel.QUOTAS.mark(
            Command.newBuilder()
                .setCaller(Caller.newBuilder().setMember(true))
                .setQuota(QuotaCommand.newBuilder().setCount(true).setStepKeys(stepKeys))
                .build());
    this.replica = replica;
    this.worker = worker;
  }

  /** Starts the worker, which the caller closes. */
  public static Worker start(
      QuotaRegister quotas, int stepKeys, Replica replica, MemberFailure failure, Workers workers) {
    var worker = workers.worker(WORKER);
    worker.start(new QuotaCountProposer(quotas, stepKeys, replica, failure, worker));
    return worker;
  }

  @Override
  public long run() {
    stepApplied = false;
    if (!proposed && quotas.isCounting() && replica.status().isLeader()) {
      proposed = true;
      replica.proposeAsLeader(step, this::completed);
    }
    return quotas.isCounting() ? PAUSE_NANOS : IDLE_NANOS;
  }

  /** A failed step is repeated after the pause. */
  private void completed(Outcome<ApplyResult> outcome) {
    proposed = false;
    if (outcome instanceof Outcome.Success<ApplyResult>(ApplyResult.QuotaDone unused)) {
      stepApplied = true;
      worker.wake();
    }
  }

  @Override
  public boolean hasWork() {
    return stepApplied;
  }
}
