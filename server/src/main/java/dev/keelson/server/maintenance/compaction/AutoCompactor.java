package dev.keelson.server.maintenance.compaction;

import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.config.ServerConfig.AutoCompaction;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The worker that compacts by a rule while its member leads ("keelson-autocompact", C12). */
public final class AutoCompactor extends ReportingRound implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AutoCompactor.class);

  private final CompactionRule rule;
  private final Replica replica;
  private final LongSupplier revision;
  private final Clock clock;
  // What the log has answered, taken up at the next step.
  private final ConcurrentLinkedQueue<Long> done = new ConcurrentLinkedQueue<>();
  private final Worker worker;
  private volatile boolean underWay;
  private long nextNanos;

  AutoCompactor(
      CompactionRule rule,
      Replica replica,
      LongSupplier revision,
      Clock clock,
      Consumer<Throwable> failed,
      Worker worker) {
    super(failed);
    this.rule = rule;
    this.replica = replica;
    this.revision = revision;
    this.clock = clock;
    this.nextNanos = clock.nanoTime();
    this.worker = worker;
  }

  /**
   * Starts a compactor.
   *
   * @param revision R
   * @param failed is told why the worker ended before it was closed
   * @return what ends it
   */
  public static AutoCloseable start(
      AutoCompaction setting,
      Replica replica,
      LongSupplier revision,
      Clock clock,
      Consumer<Throwable> failed,
      Workers workers) {
    return switch (setting) {
      case AutoCompaction.Off unused -> () -> {};
      case AutoCompaction.Periodic(var nanos) ->
          started(
              new PeriodicRule(nanos, clock.nanoTime()), replica, revision, clock, failed, workers);
      case AutoCompaction.Revisions(var count) ->
          started(new RevisionRule(count), replica, revision, clock, failed, workers);
    };
  }

  private static AutoCompactor started(
      CompactionRule rule,
      Replica replica,
      LongSupplier revision,
      Clock clock,
      Consumer<Throwable> failed,
      Workers workers) {
    var worker = workers.worker("keelson-autocompact");
    var compactor = new AutoCompactor(rule, replica, revision, clock, failed, worker);
    worker.start(compactor);
    return compactor;
  }

  @Override
  public long run() {
    step();
    return Math.max(1, nextNanos - clock.nanoTime());
  }

  /** Asks the rule if its time has come. */
  void step() {
    long now = clock.nanoTime();
    for (var compacted = done.poll(); compacted != null; compacted = done.poll()) {
      rule.compacted(now, compacted);
    }
    if (now - nextNanos < 0) {
      return;
    }
    nextNanos = now + rule.periodNanos();
    var due = rule.due(now, revision.getAsLong());
    if (due.isPresent() && replica.status().isLeader() && !underWay) {
      compact(due.getAsLong());
    }
  }

  private void compact(long target) {
    underWay = true;
    var request = CompactionRequest.newBuilder().setRevision(target);
    replica.propose(
        Command.newBuilder()
            .setCompaction(request)
            .setCaller(Caller.newBuilder().setMember(true))
            .build(),
        outcome -> {
          underWay = false;
          switch (outcome) {
            case Outcome.Success<ApplyResult>(ApplyResult.Refused(var error))
                when error != EtcdError.COMPACTED ->
                log.warn("auto-compaction refused revision={} reason={}", target, error);
            case Outcome.Success<ApplyResult> unused -> {
              log.info("auto-compacted revision={}", target);
              done.add(target);
            }
            case Outcome.Failure<ApplyResult>(var error) ->
                log.warn("auto-compaction failed revision={} reason={}", target, error);
          }
        });
  }

  @Override
  public void close() {
    worker.close();
  }
}
