package dev.keelson.client;

import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.HashKVRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.MoveLeaderRequest;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import java.util.List;

/**
 * Maintenance operations on individual members, which are identified by their endpoints. This class
 * is thread-safe.
 */
public final class Maintenance {
  private final Calls calls;

  Maintenance(Calls calls) {
    this.calls = calls;
  }

  /** Returns the client's current endpoints. */
  public List<String> endpoints() {
    return calls.pool().all().stream().map(Endpoint::name).toList();
  }

  /**
   * Returns the status of a member. This call works without a leader.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public MemberStatus status(String endpoint) {
    return calls.await(
        new Call<>(
                MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                CallKind.LOCAL_READ,
                calls.config().timing().call(),
                null,
                Maintenance::status)
            .at(endpoint));
  }

  /**
   * Returns a hash of a member's keys and their history at the given revision. Members with
   * consistent data return the same hash.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public long hash(String endpoint, long revision) {
    return calls.await(
        new Call<>(
                MaintenanceGrpc.getHashKVMethod(),
                HashKVRequest.newBuilder().setRevision(revision).build(),
                CallKind.LOCAL_READ,
                calls.config().timing().call(),
                null,
                response -> Integer.toUnsignedLong(response.getHash()))
            .at(endpoint));
  }

  /**
   * Asks a member to defragment its database. On etcd, this returns the space freed by compaction
   * to the file system. Keelson reclaims that space automatically and needs no defragmentation.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public void defragment(String endpoint) {
    boolean unused =
        calls.await(
            new Call<>(
                    MaintenanceGrpc.getDefragmentMethod(),
                    DefragmentRequest.getDefaultInstance(),
                    CallKind.REPEATABLE_WRITE,
                    calls.config().timing().call(),
                    null,
                    response -> true)
                .at(endpoint));
  }

  /**
   * Transfers leadership to another member.
   *
   * @param endpoint the endpoint of the current leader
   * @param toMember the ID of the new leader
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public void moveLeader(String endpoint, long toMember) {
    boolean unused =
        calls.await(
            new Call<>(
                    MaintenanceGrpc.getMoveLeaderMethod(),
                    MoveLeaderRequest.newBuilder().setTargetID(toMember).build(),
                    CallKind.WRITE,
                    calls.config().timing().call(),
                    null,
                    response -> true)
                .at(endpoint));
  }

  private static MemberStatus status(StatusResponse response) {
    return new MemberStatus(
        response.getHeader().getMemberId(),
        response.getVersion(),
        response.getLeader(),
        response.getRaftTerm(),
        response.getRaftIndex(),
        response.getHeader().getRevision(),
        new MemberStatus.Details(
            response.getRaftAppliedIndex(),
            response.getDbSize(),
            response.getDbSizeInUse(),
            response.getIsLearner(),
            response.getErrorsList()));
  }
}
