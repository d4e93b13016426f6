package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.api.command.MemberChange;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.MembershipLog;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.MemberRegister;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the learner that was added to replace this voter, if the voter's volume returned before
 * the replacement was complete. That learner never runs again, but would occupy a learner slot and
 * block changes of the cluster version. The worker starts only when needed. Thread-safe.
 */
public final class AbandonedReplacement implements Round, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AbandonedReplacement.class);
  private static final long RETRY_NANOS = 1_000_000_000;

  private final long self;
  private final Supplier<MemberTable> members;
  private final MembershipLog changes;
  private final Workers workers;
  private final Clock clock;
  private final MemberFailure failure;
  private volatile boolean inProgress;

  // Guarded by this.
  private @Nullable Worker worker;
  private boolean closed;

  public AbandonedReplacement(
      long self,
      Supplier<MemberTable> members,
      MembershipLog changes,
      Workers workers,
      Clock clock,
      MemberFailure failure) {
    this.self = self;
    this.members = members;
    this.changes = changes;
    this.workers = workers;
    this.clock = clock;
    this.failure = failure;
  }

  /** Call at the start and after each change of the members. Never blocks. */
  public synchronized void check(MemberTable table) {
    if (closed || abandonedIn(table).isEmpty()) {
      return;
    }
    if (worker == null) {
      var created = workers.worker(Rejoin.WORKER);
      created.start(this);
      worker = created;
    } else {
      worker.wake();
    }
  }

  private Optional<Member> abandonedIn(MemberTable table) {
    return table.find(self).filter(member -> !member.learner()).isEmpty()
        ? Optional.empty()
        : Lineage.relatives(table, self).stream().filter(Member::learner).findFirst();
  }

  /** The leader refuses the change if the members have changed since this table. */
  @Override
  public long run() {
    var table = members.get();
    var abandoned = abandonedIn(table);
    if (abandoned.isPresent() && !inProgress) {
      inProgress = true;
      long id = abandoned.get().id();
      changes.change(
          MemberChange.newBuilder().setRemove(id).build(),
          MemberRegister.configurationOf(table.without(id).atVersion(table.version() + 1)),
          new TimedChange(clock, outcome -> finished(id, outcome)));
    }
    return RETRY_NANOS;
  }

  private void finished(long learner, Outcome<?> outcome) {
    inProgress = false;
    if (outcome instanceof Outcome.Success<?>) {
      log.info(
          "removed the unfinished replacement of this member because its original data"
              + " is available again learner={}",
          Long.toHexString(learner));
    }
  }

  @Override
  public void failed(Throwable cause) {
    failure.memberFailed(Rejoin.WORKER, cause);
  }

  @Override
  public void close() {
    Worker started;
    synchronized (this) {
      closed = true;
      started = worker;
    }
    if (started != null) {
      started.close();
    }
  }
}
