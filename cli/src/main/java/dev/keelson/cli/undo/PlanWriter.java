package dev.keelson.cli.undo;

import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.NotFoundException;
import dev.keelson.client.OverloadedException;
import dev.keelson.client.SpaceExceededException;
import dev.keelson.client.UnavailableException;
import java.util.ArrayList;
import java.util.List;

/** Writes a plan, one transaction at a time. */
final class PlanWriter {
  private final Plan plan;
  private final LiveStore store;
  private final Sender sender;
  private final Outcome outcome;
  private final RecentDeletes deletes;
  private final boolean atomic;
  private int maxKeys;
  private long maxBytes = Batch.MAX_BYTES;
  private volatile boolean stopped;

  /** Sends a transaction once. */
  @FunctionalInterface
  interface Sender {
    TxnResponse send(TxnRequest request) throws CtlException;
  }

  PlanWriter(
      Plan plan, int batchKeys, LiveStore store, History history, Sender sender, Outcome outcome) {
    this.plan = plan;
    this.store = store;
    this.sender = sender;
    this.outcome = outcome;
    this.deletes = new RecentDeletes(store, history, plan, outcome.revisions());
    this.atomic = plan.isAtomic(batchKeys);
    this.maxKeys = batchKeys;
  }

  /** Makes {@link #write} fail before its next transaction. Thread-safe. */
  void stop() {
    stopped = true;
  }

  /**
   * Writes the plan.
   *
   * @param progress runs after each transaction
   */
  void write(Runnable progress) throws CtlException {
    var batch = new ArrayList<Step>();
    long bytes = 0;
    for (Step step : plan.writes()) {
      if (!batch.isEmpty() && (batch.size() >= maxKeys || bytes + Batch.bytes(step) > maxBytes)) {
        write(batch);
        progress.run();
        batch.clear();
        bytes = 0;
      }
      batch.add(step);
      bytes += Batch.bytes(step);
    }
    write(batch);
  }

  /** The guards make it safe to send a transaction again whose outcome is unknown. */
  private void write(List<Step> batch) throws CtlException {
    var steps = new ArrayList<>(batch);
    var retries = store.retries();
    while (true) {
      if (stopped) {
        throw CtlException.interrupted();
      }
      skipOutdated(steps);
      if (steps.isEmpty()) {
        break;
      }
      TxnResponse response;
      try {
        response = sender.send(Batch.request(steps));
      } catch (KeelsonException e) {
        if (exceedsRequestLimit(e)) {
          split(steps, e);
          break;
        }
        prepareRetry(e, retries);
        continue;
      }
      settle(steps, response);
      break;
    }
    outcome.setUncertain(false);
  }

  private void skipOutdated(List<Step> steps) throws CtlException {
    if (steps.stream().anyMatch(step -> step.action() == Action.RESTORE)) {
      deletes.update().ifPresent(outcome::setGap);
    }
    var valid = new ArrayList<Step>();
    for (Step step : steps) {
      long deleted = step.action() == Action.RESTORE ? deletes.revisionOf(step.key()) : 0;
      if (!store.hasLease(step.lease())) {
        skip(step, Action.LEASE_ENDED, step.found());
      } else if (deleted != 0) {
        skip(step, Action.CONFLICT, Version.deleted(step.key(), deleted));
      } else {
        valid.add(step);
      }
    }
    steps.clear();
    steps.addAll(valid);
  }

  private void skip(Step step, Action reason, Version found) {
    outcome.skipped().add(step.listed(reason, found));
  }

  private void prepareRetry(KeelsonException failure, Retries retries) throws CtlException {
    String reason = String.valueOf(failure.getMessage());
    switch (failure) {
      case NotFoundException _ -> store.forgetLeases();
      case KeelsonException _ when failure.code() == StatusCode.DATA_LOSS ->
          throw CtlException.failed(reason);
      case OverloadedException _, UnavailableException _ -> {}
      case SpaceExceededException _ when reason.equals(EtcdError.NO_SPACE.message()) -> {
        outcome.setUncertain(true);
        throw CtlException.failed(reason + ". Free space and run `keelson alarm disarm` first");
      }
      case AccessDeniedException _ ->
          throw CtlException.failed(reason + ": undo must write the planned keys");
      case KeelsonException _ when failure.code() == StatusCode.RESOURCE_EXHAUSTED ->
          throw CtlException.failed(
              reason + ". Raise the quota with `keelson quota set`, or delete keys first");
      case IndefiniteException _ -> outcome.setUncertain(true);
      default -> throw CtlException.failed(reason);
    }
    retries.after(reason);
  }

  private static boolean exceedsRequestLimit(KeelsonException failure) {
    String reason = String.valueOf(failure.getMessage());
    return reason.equals(EtcdError.TOO_MANY_OPS.message())
        || reason.startsWith(EtcdError.REQUEST_TOO_LARGE.message())
        || reason.contains("received message larger than max");
  }

  private void split(List<Step> steps, KeelsonException refusal) throws CtlException {
    if (steps.size() == 1) {
      skip(steps.getFirst(), Action.TOO_LARGE, steps.getFirst().found());
      return;
    }
    int half = steps.size() / 2;
    if (atomic) {
      throw CtlException.failed(
          ("%s: the members' --max-txn-ops or --max-request-bytes is too low for one transaction."
                  + " Add --batch-size=%d to write in several, which is not atomic")
              .formatted(refusal.getMessage(), half));
    }
    if (EtcdError.TOO_MANY_OPS.message().equals(refusal.getMessage())) {
      maxKeys = half;
    } else {
      maxBytes = steps.stream().mapToLong(Batch::bytes).sum() / 2;
    }
    write(steps.subList(0, half));
    write(steps.subList(half, steps.size()));
  }

  private void settle(List<Step> steps, TxnResponse response) throws CtlException {
    List<Boolean> written = Batch.written(response, steps.size());
    var refused = new ArrayList<Step>();
    for (int i = 0; i < steps.size(); i++) {
      if (written.get(i)) {
        outcome.addWritten(steps.get(i), response.getHeader().getRevision());
      } else {
        refused.add(steps.get(i));
      }
    }
    if (!refused.isEmpty()) {
      deletes.update().ifPresent(outcome::setGap);
    }
    for (Step step : refused) {
      Version now = store.get(step.key(), 0);
      if (!now.exists()) {
        now = Version.deleted(step.key(), deletes.revisionOf(step.key()));
      }
      if (!now.hasContentOf(step.wanted())) {
        skip(step, Action.CONFLICT, now);
      } else if (outcome.isUncertain()) {
        outcome.addWritten(step, now.revision()); // by the attempt without a response
      } else {
        outcome.addUnchanged();
      }
    }
  }
}
