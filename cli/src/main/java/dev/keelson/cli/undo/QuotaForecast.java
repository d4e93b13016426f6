package dev.keelson.cli.undo;

import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.UnsupportedException;
import dev.keelson.server.state.apply.Charge;
import dev.keelson.storage.mvcc.VersionSizes;
import java.util.List;
import java.util.Optional;

/**
 * Whether the cluster has space for a plan, provided that no other client writes first.
 *
 * @param refusal why the plan does not fit
 * @param unchecked why a quota that the plan may exceed could not be checked
 */
record QuotaForecast(Optional<String> refusal, Optional<String> unchecked) {
  static final String REMEDY = "Raise the quota with `keelson quota set`, or delete keys first";

  static QuotaForecast of(Plan plan, int batchKeys, LiveStore store) throws CtlException {
    if (plan.writeCount() == plan.keys().count(Action.DELETE)) {
      return new QuotaForecast(Optional.empty(), Optional.empty()); // deletes always pass
    }
    Optional<String> full = storageRefusal(plan, batchKeys, status(store));
    List<QuotaStatus> quotas;
    try {
      quotas =
          store
              .read(QuotaGrpc.getListMethod(), QuotaListRequest.getDefaultInstance())
              .getQuotasList();
    } catch (AccessDeniedException e) {
      return new QuotaForecast(
          full, Optional.of("quotas by prefix were not checked, because only root can list them"));
    } catch (UnsupportedException e) {
      quotas = List.of(); // no quota can be set while a member lacks the service
    }
    var prefixes = new PrefixQuotas(quotas);
    plan.writes().forEach(prefixes::add);
    return new QuotaForecast(
        full.or(() -> prefixes.refusal(plan.isAtomic(batchKeys))), prefixes.unchecked());
  }

  /** Some etcd versions report the status only to root. */
  private static StatusResponse status(LiveStore store) throws CtlException {
    try {
      return store.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    } catch (AccessDeniedException e) {
      return StatusResponse.getDefaultInstance();
    }
  }

  /** Every write adds a version. Exceeding this quota would stop the writes of all clients. */
  private static Optional<String> storageRefusal(Plan plan, int batchKeys, StatusResponse status) {
    if (status.getErrorsList().stream().anyMatch(e -> e.endsWith(AlarmType.NOSPACE.name()))) {
      return Optional.of(
          "the NOSPACE alarm would reject the plan. Free space and run `keelson alarm disarm`"
              + " first");
    }
    long quota = status.getDbSizeQuota();
    long needed = quota > 0 ? neededBytes(plan, batchKeys) : 0;
    if (needed == 0 || status.getDbSizeInUse() + needed < quota) {
      return Optional.empty();
    }
    return Optional.of(
        ("the plan would exceed the storage quota: the store uses %d of %d bytes, and the plan"
                + " needs %d. Raise --quota-backend-bytes, or compact the revisions that you do not"
                + " need")
            .formatted(status.getDbSizeInUse(), quota, needed));
  }

  /** A member admits a transaction by its charge, and then counts the versions that it stored. */
  private static long neededBytes(Plan plan, int batchKeys) {
    long needed = 0;
    long stored = 0;
    long charged = 0;
    long batchBytes = 0;
    int keys = 0;
    for (Step step : plan.writes()) {
      if (keys >= batchKeys || batchBytes + Batch.bytes(step) > Batch.MAX_BYTES) {
        charged = stored;
        batchBytes = 0;
        keys = 0;
      }
      keys++;
      batchBytes += Batch.bytes(step);
      if (step.wanted().exists()) {
        charged += Charge.of(Batch.put(step));
        stored += VersionSizes.ofPut(step.key().size(), step.wanted().kv().getSerializedSize());
      } else {
        stored += VersionSizes.ofDelete(step.key().size());
      }
      needed = Math.max(needed, Math.max(charged, stored));
    }
    return needed;
  }
}
