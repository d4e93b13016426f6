package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.migration.GetStateRequest;
import dev.keelson.api.migration.MigrationGrpc;
import dev.keelson.api.migration.MigrationState;
import dev.keelson.api.migration.RepeatRequest;
import dev.keelson.api.migration.WriteRequest;
import dev.keelson.api.migration.WriteResponse;
import dev.keelson.api.timeline.CurrentTimelineRequest;
import dev.keelson.api.timeline.TimelineGrpc;
import dev.keelson.etcd.store.StoreState;
import io.grpc.MethodDescriptor;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A Keelson cluster that accepts only the migration's writes, and in which no lease expires. */
record Standby(Cluster cluster) implements Cluster {
  /** Empty for etcd and for earlier releases, which cannot be a standby. */
  static Optional<MigrationState> stateOf(Cluster cluster) throws InterruptedException {
    try {
      var request = GetStateRequest.getDefaultInstance();
      return Optional.of(
          Calls.await(cluster.read(MigrationGrpc.getGetStateMethod(), request)).getState());
    } catch (CallFailedException e) {
      if (e.isUnsupported()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static boolean hasRole(Cluster cluster, MigrationState.Role role) throws InterruptedException {
    return stateOf(cluster).filter(state -> state.getRole() == role).isPresent();
  }

  /** The state of a standby of this source. */
  static MigrationState following(Cluster source) throws InterruptedException {
    var state =
        MigrationState.newBuilder()
            .setRole(MigrationState.Role.STANDBY)
            .setSourceClusterId(Calls.await(Calls.header(source)).getClusterId());
    try {
      var request = CurrentTimelineRequest.getDefaultInstance();
      state.setSourceTimeline(
          Calls.await(source.read(TimelineGrpc.getCurrentMethod(), request)).getId());
    } catch (CallFailedException e) {
      if (!e.isUnsupported()) {
        throw e;
      }
    }
    return state.build();
  }

  static void setState(Cluster cluster, MigrationState state) throws InterruptedException {
    var _ = Calls.await(cluster.change(MigrationGrpc.getSetStateMethod(), state));
  }

  @Override
  @SuppressWarnings("unchecked") // each request has its own response
  public <Q, R> CompletableFuture<R> change(MethodDescriptor<Q, R> method, Q request) {
    var write = WriteRequest.newBuilder();
    return (CompletableFuture<R>)
        switch (request) {
          case RepeatRequest batch ->
              cluster.change(
                  MigrationGrpc.getRepeatMethod(), batch.toBuilder().setOnStandby(true).build());
          case PutRequest put -> send(write.setPut(put), WriteResponse::getPut);
          case DeleteRangeRequest delete ->
              send(write.setDeleteRange(delete), WriteResponse::getDeleteRange);
          case TxnRequest txn -> send(write.setTxn(txn), WriteResponse::getTxn);
          case LeaseGrantRequest grant ->
              send(write.setLeaseGrant(grant), WriteResponse::getLeaseGrant);
          case LeaseRevokeRequest revoke ->
              send(write.setLeaseRevoke(revoke), WriteResponse::getLeaseRevoke);
          case CompactionRequest compaction ->
              send(write.setCompaction(compaction), WriteResponse::getCompaction);
          default -> cluster.change(method, request);
        };
  }

  private <R> CompletableFuture<R> send(
      WriteRequest.Builder write, Function<WriteResponse, R> part) {
    return cluster.change(MigrationGrpc.getWriteMethod(), write.build()).thenApply(part);
  }

  @Override
  public <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request) {
    return cluster.read(method, request);
  }

  @Override
  public String disarmCommand() {
    return cluster.disarmCommand();
  }

  @Override
  public ChangeFeed changes(long from) {
    return cluster.changes(from);
  }

  @Override
  public Map<Long, Long> renew(Collection<Long> leases) throws InterruptedException {
    return cluster.renew(leases);
  }

  @Override
  public StoreState snapshotState() throws InterruptedException, MigrationException {
    return cluster.snapshotState();
  }
}
