package dev.keelson.server.api.service;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.DowngradeInfo;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Role;
import dev.keelson.server.api.http.ApiVersions;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.Quota;
import java.util.List;
import java.util.function.Supplier;

/** Builds the response of {@code Maintenance.Status}, which the console shows too. */
public record MemberStatus(
    Replica replica,
    StoreInsight store,
    Quota quota,
    Supplier<List<AlarmMember>> alarms,
    Supplier<ClusterVersion> version) {

  /** The status of this member at a revision. */
  public StatusResponse of(ServerIdentity identity, long revision) {
    return with(new ResponseHeaders(identity, replica::status, () -> revision).now());
  }

  StatusResponse with(ResponseHeader header) {
    var raft = replica.status();
    var stats = store.stats();
    var now = version.get();
    var response =
        StatusResponse.newBuilder()
            .setHeader(header)
            .setVersion(ApiVersions.SERVER)
            .setStorageVersion(ApiVersions.patched(now.minor()))
            .setDbSize(Math.max(1, stats.bytesOnDisk())) // clients take 0 for a fault
            .setDbSizeInUse(Math.max(1, stats.bytesInUse()))
            .setDbSizeQuota(quota.reportedBytes())
            .setLeader(raft.leaderId())
            .setRaftIndex(raft.commitIndex())
            .setRaftAppliedIndex(raft.appliedIndex())
            .setRaftTerm(raft.term())
            .setIsLearner(raft.role() == Role.LEARNER)
            .setDowngradeInfo(downgradeInfo(now));
    if (!raft.hasLeader()) {
      response.addErrors(EtcdError.NO_LEADER.message());
    }
    alarms.get().forEach(alarm -> response.addErrors(text(alarm)));
    return response.build();
  }

  private static DowngradeInfo downgradeInfo(ClusterVersion now) {
    return now.isDowngrading()
        ? DowngradeInfo.newBuilder()
            .setEnabled(true)
            .setTargetVersion(ApiVersions.patched(now.target()))
            .build()
        : DowngradeInfo.getDefaultInstance();
  }

  /** Q9: the protobuf text form, whose spaces etcd does not keep stable. */
  private static String text(AlarmMember alarm) {
    return "memberID:%s alarm:%s"
        .formatted(Long.toUnsignedString(alarm.getMemberID()), alarm.getAlarm());
  }
}
