package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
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
import dev.keelson.client.QuotaExceededException;
import dev.keelson.client.SpaceExceededException;
import dev.keelson.client.UnavailableException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Writes a plan, one transaction at a time. */
final class PlanWriter {
  private final Plan plan;
  private final LiveStore store;
  private final Sender sender;
  private final Outcome outcome;
  private final RecentDeletes deletes;
  private final boolean atomic;

  /** The keys of {@link #current} that are written or skipped. */
  private final Set<ByteString> settled = new HashSet<>();

  private List<Step> current = List.of();
  private int maxKeys;
  private long maxBytes = Batch.MAX_BYTES;
  private volatile boolean stopped;

  /** Sends a transaction once. */
  @FunctionalInterface
  interface Sender {
    TxnResponse send(TxnRequest request) throws CtlException;
  }

  PlanWriter(
      Plan plan,
      int batchKeys,
      LiveStore store,
      Optional<History> history,
      Sender sender,
      Outcome outcome) {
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
   * Writes the plan in the order of creation, unless a quota rejects that order. The rest then
   * starts with the writes that free space, so that the usage stays below that of the result. This
   * needs no knowledge of the quotas, which only root can list.
   *
   * @param progress runs after each transaction
   */
  void write(Runnable progress) throws CtlException {
    try {
      write(_ -> true, progress);
    } catch (QuotaExceededException e) {
      if (atomic) {
        throw overQuota(e);
      }
      Step first = current.getFirst();
      var done = Set.copyOf(settled);
      Predicate<Step> left =
          step -> Step.WRITE_ORDER.compare(step, first) >= 0 && !done.contains(step.key());
      try {
        write(left.and(Step::freesQuota), progress);
        write(left.and(step -> !step.freesQuota()), progress);
      } catch (QuotaExceededException again) {
        throw overQuota(again);
      }
    }
  }

  private static CtlException overQuota(QuotaExceededException refusal) {
    return CtlException.failed(refusal.getMessage() + ". " + QuotaForecast.REMEDY);
  }

  private void write(Predicate<Step> which, Runnable progress) throws CtlException {
    var batch = new ArrayList<Step>();
    long bytes = 0;
    for (Step step : plan.writes()) {
      if (!which.test(step)) {
        continue;
      }
      if (!batch.isEmpty() && (batch.size() >= maxKeys || bytes + Batch.bytes(step) > maxBytes)) {
        writeBatch(batch);
        progress.run();
        batch.clear();
        bytes = 0;
      }
      batch.add(step);
      bytes += Batch.bytes(step);
    }
    if (!batch.isEmpty()) {
      writeBatch(batch);
    }
  }

  private void writeBatch(List<Step> batch) throws CtlException {
    current = List.copyOf(batch);
    settled.clear();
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
    settled.add(step.key());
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
          throw CtlException.failed(
              LiveStore.isDenial(reason)
                  ? reason + ": you must be allowed to write the planned keys"
                  : reason);
      case QuotaExceededException _ -> throw failure;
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
      settled.add(steps.get(i).key());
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
