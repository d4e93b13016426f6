package dev.keelson.server.state.apply;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.MemberAttributes;
import dev.keelson.api.command.VersionChange;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.raft.Entry;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.server.state.timeline.TimelineWriter;
import dev.keelson.storage.mvcc.CompactOutcome;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.MvccStore;
import java.util.List;
import java.util.Optional;

/**
 * Applies commands to the store. The only writer of the state machine: the effect of a command
 * depends on the store and the command alone. Confined to the apply thread.
 */
final class Applier {
  private final MvccStore store;
  private final MemberRegister members;
  private final AlarmRegister alarms;
  private final StandbyRegister standby;
  private final AuthRegister auth;
  private final VersionRegister version;
  private final QuotaRegister quotas;
  private final QuotaCommands quotaCommands;
  private final LeaseCommands leases;
  private final PendingAnswers answers;

  Applier(
      MvccStore store,
      MemberRegister members,
      AlarmRegister alarms,
      StandbyRegister standby,
      AuthRegister auth,
      VersionRegister version,
      QuotaRegister quotas,
      PendingAnswers answers) {
    this.answers = answers;
    this.store = store;
    this.members = members;
    this.alarms = alarms;
    this.standby = standby;
    this.auth = auth;
    this.version = version;
    this.quotas = quotas;
    this.quotaCommands = new QuotaCommands(store, quotas, version);
    this.leases = new LeaseCommands(store);
  }

  /** Changes of leases since the last call. */
  List<LeaseChange> takeLeaseChanges() {
    return leases.takeChanges();
  }

  /**
   * Runs one command in the open batch.
   *
   * @param entry its position in the log
   * @param answered whether a client of this member waits for the result: what only the answer
   *     needs is not read otherwise
   */
  ApplyResult apply(Command command, LogPosition entry, boolean answered) {
    version.recordUse(store, command);
    answers.beginCommand();
    Optional<EtcdError> refusal =
        AlarmGate.refusal(command, alarms.raised()) // alarms (P6) come before permissions (AU40)
            .or(() -> CommandAccess.refusal(command, auth.state(), store::attachedKeys))
            .or(() -> standby.refusal(command));
    if (refusal.isPresent()) {
      return new ApplyResult.Refused(refusal.get());
    }
    var result = execute(command, entry, answered);
    quotas.endCommand(store);
    return answers.judged(result);
  }

  private ApplyResult execute(Command command, LogPosition entry, boolean answered) {
    boolean unlimited = FeatureLevel.LARGE_REQUESTS.isEnabledFor(command);
    return switch (command.getOperationCase()) {
      case PUT -> put(command.getPut(), unlimited, answered);
      case DELETE_RANGE -> delete(command.getDeleteRange(), unlimited, answered);
      case TXN ->
          TxnEvaluator.evaluate(
              store.begin(), command.getTxn(), leases, quotas, unlimited, answered, answers);
      case COMPACTION -> compact(command.getCompaction());
      case MEMBER_ATTRIBUTES -> publish(command.getMemberAttributes());
      case ALARM -> alarms.apply(store, command.getAlarm(), currentRevision());
      case AUTH ->
          auth.apply(
              store, command.getAuth(), CommandAccess.callerOf(command), entry, currentRevision());
      case LEASE_GRANT -> leases.grant(command.getLeaseGrant(), entry);
      case LEASE_REVOCATION -> leases.revoke(command.getLeaseRevocation(), entry);
      case LEASE_CHECKPOINTS -> leases.checkpoint(command.getLeaseCheckpoints(), entry);
      case QUOTA -> quotaCommands.apply(command, entry);
      case MIGRATION -> migrate(command, entry);
      case STATE_CLAIM ->
          command.hasVersionChange()
              ? changeVersion(command.getVersionChange(), entry)
              : new ApplyResult.ClaimNoted();
      case MEMBER_CHANGE, OPERATION_NOT_SET ->
          throw new IllegalStateException(
              "failed to apply a committed command: its type is unknown to this version");
    };
  }

  /**
   * Applies a configuration entry. Returns the change of the members that has taken effect by it.
   */
  Optional<MemberRegister.Done> configure(Entry entry, TimelineWriter timeline) {

    timeline.applied(entry.position(), 0);
    var decoded = ConfigurationCodec.decodeWithNote(entry.payload());
    var done = members.configure(store, decoded.configuration(), decoded.note());
    if (done.map(MemberRegister.Done::isRecovery).orElse(false)) {
      version.recovered(store);
      timeline.recovered();
    }
    return done;
  }

  private ApplyResult migrate(Command command, LogPosition entry) {
    var result = standby.apply(store, command.getMigration(), currentRevision());
    if (standby.isStandby()) {
      quotaCommands.cancelDowngrade(command, entry);
    }
    return result;
  }

  private ApplyResult changeVersion(VersionChange change, LogPosition entry) {
    return change.hasDowngradeTo() && standby.isStandby()
        ? new ApplyResult.Rejected(StatusCode.FAILED_PRECONDITION, StandbyRegister.NO_DOWNGRADE)
        : quotaCommands.changeVersion(change, entry);
  }

  private ApplyResult put(PutRequest request, boolean unlimited, boolean answered) {
    var txn = store.begin();
    Optional<EtcdError> error =
        new TxnPathChecks(KvReader.of(txn), leases, unlimited).ofPut(request);
    if (error.isPresent()) {
      txn.commit();
      return new ApplyResult.Refused(error.get());
    }
    var overQuota = quotas.check(txn, request);
    if (overQuota.isPresent()) {
      txn.commit();
      return QuotaCommands.rejection(overQuota.get());
    }
    boolean needsBefore =
        (answered && request.getPrevKv()) || request.getIgnoreValue() || request.getIgnoreLease();
    var before = needsBefore ? txn.get(WireBytes.of(request.getKey())) : Optional.<KeyValue>empty();
    TxnEvaluator.put(txn, request, before);
    List<KeyValue> previous =
        answered && request.getPrevKv()
            ? before.flatMap(kv -> answers.read(() -> answers.keep(kv))).stream().toList()
            : List.of();
    return new ApplyResult.PutDone(txn.commit(), previous);
  }

  private ApplyResult delete(DeleteRangeRequest request, boolean unlimited, boolean answered) {
    var txn = store.begin();
    Optional<EtcdError> error =
        new TxnPathChecks(KvReader.of(txn), leases, unlimited).ofDelete(request);
    if (error.isPresent()) {
      txn.commit();
      return new ApplyResult.Refused(error.get());
    }
    var range = KeyRange.of(WireBytes.of(request.getKey()), WireBytes.of(request.getRangeEnd()));
    List<KeyValue> previous =
        answered && request.getPrevKv() ? TxnEvaluator.previous(txn, range, answers) : List.of();
    int deleted = txn.deleteRange(range);
    return new ApplyResult.DeleteDone(txn.commit(), deleted, previous);
  }

  private ApplyResult compact(CompactionRequest request) {
    return switch (store.scheduleCompaction(request.getRevision())) {
      case CompactOutcome.Scheduled scheduled -> new ApplyResult.CompactionDone(currentRevision());
      case CompactOutcome.Compacted compacted -> new ApplyResult.Refused(EtcdError.COMPACTED);
      case CompactOutcome.Future future -> new ApplyResult.Refused(EtcdError.FUTURE_REV);
    };
  }

  private long currentRevision() {
    return store.begin().commit();
  }

  private ApplyResult publish(MemberAttributes attributes) {
    var known = members.table().find(attributes.getMemberId());
    if (known.isEmpty()) {
      return new ApplyResult.Refused(EtcdError.MEMBER_NOT_FOUND);
    }
    long incarnation = known.get().incarnation();
    if (incarnation != 0 && incarnation != attributes.getIncarnation()) {
      // MB-id: a known id on another disk. Its published attributes are not trusted either.
      return new ApplyResult.Refused(EtcdError.MEMBER_EXIST);
    }
    members.replace(
        store,
        new Member(
            known.get().id(),
            attributes.getName(),
            known.get().peerUrls(),
            attributes.getClientUrlsList(),
            known.get().learner(),
            attributes.getIncarnation()));
    return new ApplyResult.MemberPublished();
  }
}
