package dev.keelson.server.state.apply;

import com.google.common.hash.Hashing;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.timeline.RestoredState;
import dev.keelson.api.timeline.TimelineInfo;
import dev.keelson.machine.work.Pipeline;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.server.state.timeline.TimelineWriter;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoredLease;
import java.util.List;
import java.util.Optional;

/**
 * Completes a store that was filled with the history of another one, before a member has it: with
 * members, users, alarms and leases, and with what the other one's log holds beyond its store. It
 * stands for the entries up to the position of {@link #finish}. Confined to one thread.
 */
public final class StateImport {
  /** What is imported counts as changed by this entry, which no log of ours ever holds. */
  public static final long INDEX = 1;

  private static final LogPosition ENTRY = new LogPosition(1, INDEX);
  private static final long MAX_PENDING_BYTES = 4L << 20;

  private final MvccStore store;
  private final Applier applier;
  private final List<QuotaRule> quotas;
  private final boolean hasPeers;
  private final TimelineInfo.Builder origin =
      TimelineInfo.newBuilder().setCause(TimelineInfo.Cause.TAKEOVER);

  private StateImport(MvccStore store, Applier applier, List<QuotaRule> quotas, boolean hasPeers) {
    this.hasPeers = hasPeers;
    this.store = store;
    this.applier = applier;
    this.quotas = List.copyOf(quotas);
  }

  /** Writes what a store of etcd's has beside its keys. */
  public static StateImport begin(
      MvccStore store,
      MemberTable members,
      AuthState auth,
      List<AlarmMember> alarms,
      List<StoredLease> leases,
      List<QuotaRule> quotas) {
    var register = MemberRegister.create(store, members);
    AuthRegister.write(store, auth);
    AlarmRegister.write(store, alarms);
    leases.forEach(store::putLease);
    store.commitBatch(store.applied());
    var applier =
        new Applier(
            store,
            register,
            AlarmRegister.load(store),
            StandbyRegister.load(store),
            AuthRegister.load(store),
            VersionRegister.load(store),
            QuotaRegister.load(store),
            PendingAnswers.fittingTheHeap());
    return new StateImport(store, applier, quotas, members.members().size() > 1);
  }

  /** Runs a command of the other log, in its order. What is refused here, etcd has refused too. */
  public void run(Command command) {
    var result = applier.apply(command, ENTRY, false);
    if (result.equals(new ApplyResult.Refused(EtcdError.TOO_MANY_CHANGES))) {
      // etcd has no such limit. Marking only these commands keeps a downgrade possible otherwise.
      var unused = applier.apply(FeatureLevel.LARGE_REQUESTS.mark(command), ENTRY, false);
    }
    var unused = applier.takeLeaseChanges(); // no lease runs yet
    if (store.pendingBytes() > MAX_PENDING_BYTES) {
      store.commitBatch(store.applied());
    }
  }

  /** Names the timeline that the data comes from; empty if it is not known. */
  public void forkFrom(String timeline) {
    origin.setParent(timeline);
  }

  /** Marks the store as restored: its member joins only peers that were given the same state. */
  public void markRestored() {
    origin.setCause(TimelineInfo.Cause.RESTORE).setForkRevision(store.pendingRevision());
  }

  /**
   * Raises the revision and compacts all below it. Clients may have seen revisions that the data
   * lacks: these never come again for other changes.
   */
  public void raiseRevision(long by) {
    store.commitBatch(store.applied());
    long raised = store.revision() + by;
    try (var history = store.importHistory()) {
      history.finish(raised, raised);
    }
  }

  /**
   * Makes everything durable.
   *
   * @return the position with which the new log begins. Its index is the revision: stores that were
   *     made of different backups begin at different positions, and are not taken for equal
   */
  public LogPosition finish() {
    store.commitBatch(store.applied());
    // Last, so that no write that the other log accepted is rejected here.
    QuotaCommands.restore(store, quotas);
    store.commitBatch(store.applied());
    // Otherwise the compacted versions would count against the quota at the first start.
    while (store.compactor().step()) {}
    var position = new LogPosition(1, store.revision());
    // The hash reads all values again, and only members that were restored together compare it.
    boolean isCompared = origin.getCause() == TimelineInfo.Cause.RESTORE && hasPeers;
    TimelineWriter.imported(
        store,
        position,
        origin.build(),
        isCompared ? Optional.of(restoredState()) : Optional.empty());
    var unused = store.takeStateHash(position); // members compare what they change from here on
    store.commitBatch(position);
    store.flush();
    return position;
  }

  private RestoredState restoredState() {
    try (var view = store.openView();
        var hashing = new Pipeline("keelson-hash")) {
      var content = view.content();
      var hash =
          Hashing.murmur3_128()
              .newHasher()
              .putLong(content.contentHash())
              .putLong(content.compactRevision());
      content.forEachChangeBatch(
          changes ->
              hashing.add(
                  () ->
                      changes.visit(
                          (at, delete, keyValue) -> {
                            // A compacted deletion is invisible, whether or not the source had it.
                            if (!delete || at.main() > content.compactRevision()) {
                              hash.putLong(at.main()).putBoolean(delete).putBytes(keyValue);
                            }
                          })));
      hashing.await();
      return RestoredState.newBuilder()
          .setRevision(content.revision())
          .setHash(hash.hash().asLong())
          .build();
    }
  }
}
