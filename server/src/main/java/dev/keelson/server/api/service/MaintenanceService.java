package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.streamOfAnyMember;
import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.ADMIN;
import static dev.keelson.server.api.call.Right.COMMAND;
import static dev.keelson.server.api.call.Right.USER;

import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmResponse;
import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.DefragmentResponse;
import dev.keelson.api.etcdserverpb.HashKVRequest;
import dev.keelson.api.etcdserverpb.HashKVResponse;
import dev.keelson.api.etcdserverpb.HashRequest;
import dev.keelson.api.etcdserverpb.HashResponse;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.MoveLeaderRequest;
import dev.keelson.api.etcdserverpb.MoveLeaderResponse;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.maintenance.space.SpaceReclaimer;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.Quota;
import dev.keelson.storage.mvcc.HashOutcome;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** etcdserverpb.Maintenance: how this member does, and what an operator may ask of it. */
final class MaintenanceService {
  /** How often a transfer of the lead is looked after, and how long. */
  private static final int TRANSFER_POLL_MILLIS = 10;

  private static final int TRANSFER_POLLS = 700;

  private final Replica replica;
  private final Proposals proposals;
  private final Supplier<MemberTable> members;
  private final StoreInsight store;
  private final LeadershipTransfer leadership;
  private final ResponseHeaders headers;
  private final MemberStatus status;
  private final SnapshotStream snapshots;
  private final Downgrade downgrade;

  MaintenanceService(
      Replica replica,
      Proposals proposals,
      Supplier<MemberTable> members,
      StoreInsight store,
      LeadershipTransfer leadership,
      Quota quota,
      Supplier<List<AlarmMember>> alarms,
      Downgrade downgrade,
      ResponseHeaders headers,
      SnapshotStream snapshots) {
    this.replica = replica;
    this.proposals = proposals;
    this.members = members;
    this.store = store;
    this.leadership = leadership;
    this.headers = headers;
    this.status = new MemberStatus(replica, store, quota, alarms, downgrade.version());
    this.snapshots = snapshots;
    this.downgrade = downgrade;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(MaintenanceGrpc.getStatusMethod(), unused -> true, this::status)
            .path("maintenance/status")
            .needs(USER),
        unary(MaintenanceGrpc.getAlarmMethod(), this::alarm)
            .path("maintenance/alarm")
            .needs(COMMAND),
        unary(MaintenanceGrpc.getHashKVMethod(), this::hashKv)
            .path("maintenance/hashkv")
            .needs(ADMIN),
        unary(MaintenanceGrpc.getHashMethod(), this::hash).path("maintenance/hash").needs(ADMIN),
        unary(MaintenanceGrpc.getDefragmentMethod(), this::defragment)
            .path("maintenance/defragment")
            .needs(ADMIN),
        unary(MaintenanceGrpc.getMoveLeaderMethod(), this::moveLeader)
            .path("maintenance/transfer-leadership")
            .needs(ADMIN),
        streamOfAnyMember(MaintenanceGrpc.getSnapshotMethod(), snapshots)
            .path("maintenance/snapshot")
            .needs(ADMIN),
        unary(MaintenanceGrpc.getDowngradeMethod(), downgrade::answer)
            .path("maintenance/downgrade")
            .needs(ADMIN));
  }

  void status(StatusRequest request, CallContext call, Answer<StatusResponse> answer) {
    call.read(Extent.RANGE, view -> answer.success(status.with(headers.at(view.revision()))));
  }

  /** MT1: all of it goes through the log, so that the answer is that of a quorum. */
  void alarm(AlarmRequest request, CallContext call, Answer<AlarmResponse> answer) {
    proposals.propose(
        Command.newBuilder().setAlarm(request),
        call,
        answer,
        ApplyResult.AlarmDone.class,
        done ->
            answer.success(
                AlarmResponse.newBuilder()
                    .setHeader(headers.at(done.revision()))
                    .addAllAlarms(done.alarms())
                    .build()));
  }

  void hashKv(HashKVRequest request, CallContext call, Answer<HashKVResponse> answer) {
    withHash(
        request.getRevision(),
        call,
        answer,
        hashed ->
            answer.success(
                HashKVResponse.newBuilder()
                    .setHeader(headers.at(hashed.currentRevision()))
                    .setHash((int) hashed.hash())
                    .setCompactRevision(hashed.compactRevision())
                    .setHashRevision(hashed.hashRevision())
                    .build()));
  }

  void hash(HashRequest request, CallContext call, Answer<HashResponse> answer) {
    withHash(
        0,
        call,
        answer,
        hashed ->
            answer.success(
                HashResponse.newBuilder()
                    .setHeader(headers.at(hashed.currentRevision()))
                    .setHash((int) hashed.hash())
                    .build()));
  }

  private void withHash(
      long revision, CallContext call, Answer<?> answer, Consumer<HashOutcome.Hashed> then) {
    call.read(
        Extent.EVERYTHING,
        unused -> {
          switch (store.hashAt(revision, () -> !call.isCancelled())) {
            case HashOutcome.Hashed hashed -> then.accept(hashed);
            case HashOutcome.Compacted ignored -> answer.fail(EtcdError.COMPACTED);
            case HashOutcome.Future ignored -> answer.fail(EtcdError.FUTURE_REV);
            case HashOutcome.Abandoned ignored -> {} // the client has gone
          }
        });
  }

  /** Reads and writes continue. The rewrite completes even if the client gives up. */
  void defragment(DefragmentRequest request, CallContext call, Answer<DefragmentResponse> answer) {
    store.defragment(
        call.callback(
            result -> {
              switch (result) {
                case SpaceReclaimer.Result.Done unused ->
                    answer.success(DefragmentResponse.getDefaultInstance());
                case SpaceReclaimer.Result.Refused(var reason) ->
                    answer.fail(StatusCode.RESOURCE_EXHAUSTED, reason);
              }
            }));
  }

  void moveLeader(MoveLeaderRequest request, CallContext call, Answer<MoveLeaderResponse> answer) {
    long target = request.getTargetID();
    if (!replica.status().isLeader()) {
      answer.fail(EtcdError.NOT_LEADER);
    } else if (members.get().find(target).filter(member -> !member.learner()).isEmpty()) {
      answer.fail(EtcdError.BAD_LEADER_TRANSFEREE);
    } else if (target == replica.status().leaderId()) {
      answer.success(MoveLeaderResponse.getDefaultInstance());
    } else if (!leadership.request(target)) {
      answer.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    } else {
      awaitLeader(target, TRANSFER_POLLS, call, answer);
    }
  }

  private void awaitLeader(
      long target, int pollsLeft, CallContext call, Answer<MoveLeaderResponse> answer) {
    if (replica.status().leaderId() == target) {
      answer.success(MoveLeaderResponse.getDefaultInstance());
    } else if (pollsLeft == 0) {
      answer.fail(
          StatusCode.UNKNOWN, "etcdserver: request timed out, leader transfer took too long");
    } else {
      call.resumeAfter(
          TRANSFER_POLL_MILLIS, () -> awaitLeader(target, pollsLeft - 1, call, answer));
    }
  }
}
