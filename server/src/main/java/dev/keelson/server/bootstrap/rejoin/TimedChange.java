package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.ApplyResult;

/**
 * Waits a limited time for a membership change that this member requested itself. A change is
 * forwarded to the leader only once, so a lost request or rejection would otherwise be awaited
 * until the next election. Retrying is safe, because a change applies to only one version of the
 * membership.
 */
final class TimedChange implements Completion<ApplyResult> {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  private final Clock clock;
  private final long startNanos;
  private final Completion<ApplyResult> completion;

  TimedChange(Clock clock, Completion<ApplyResult> completion) {
    this.clock = clock;
    this.startNanos = clock.nanoTime();
    this.completion = completion;
  }

  @Override
  public void complete(Outcome<ApplyResult> outcome) {
    completion.complete(outcome);
  }

  @Override
  public boolean isCancelled() {
    return clock.nanoTime() - startNanos >= TIMEOUT_NANOS;
  }
}
