package dev.keelson.cli.migrate;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseLeasesRequest;
import dev.keelson.api.etcdserverpb.LeaseStatus;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Requests that several parts of a migration make. */
final class Calls {
  /** As a key the first one; as the end of a range no end. */
  static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private static final int UNDERWAY = 100;

  private Calls() {}

  static <T> T await(CompletableFuture<T> answer) throws InterruptedException {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof CallFailedException failure
          ? failure
          : new IllegalStateException(e);
    }
  }

  /** The revision of the newest write. */
  static long revision(Cluster cluster) throws InterruptedException {
    return await(header(cluster)).getRevision();
  }

  /** The header of a linearizable read. */
  static CompletableFuture<ResponseHeader> header(Cluster cluster) {
    var nothing = RangeRequest.newBuilder().setKey(ZERO).setCountOnly(true).build();
    return cluster.read(KVGrpc.getRangeMethod(), nothing).thenApply(RangeResponse::getHeader);
  }

  /** The number of keys at a revision. */
  static long count(Cluster cluster, long revision) throws InterruptedException {
    var all =
        RangeRequest.newBuilder()
            .setKey(ZERO)
            .setRangeEnd(ZERO)
            .setRevision(revision)
            .setCountOnly(true);
    return await(cluster.read(KVGrpc.getRangeMethod(), all.build())).getCount();
  }

  /** False if the revision is compacted. */
  static boolean hasRevision(Cluster cluster, long revision) throws InterruptedException {
    var one = RangeRequest.newBuilder().setKey(ZERO).setRevision(revision).build();
    try {
      var _ = await(cluster.read(KVGrpc.getRangeMethod(), one));
      return true;
    } catch (CallFailedException e) {
      if (!e.isCompacted()) {
        throw e;
      }
      return false;
    }
  }

  static StatusResponse status(Cluster cluster) throws InterruptedException {
    return await(
        cluster.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
  }

  static List<Member> members(Cluster cluster) throws InterruptedException {
    var request = MemberListRequest.getDefaultInstance();
    return await(cluster.read(ClusterGrpc.getMemberListMethod(), request)).getMembersList();
  }

  static List<Long> leases(Cluster cluster) throws InterruptedException {
    var all = LeaseLeasesRequest.getDefaultInstance();
    return await(cluster.read(LeaseGrpc.getLeaseLeasesMethod(), all)).getLeasesList().stream()
        .map(LeaseStatus::getID)
        .toList();
  }

  /** The times of leases, in their order; the TTL is not positive for one that has ended. */
  static List<LeaseTimeToLiveResponse> times(Cluster cluster, Collection<Long> leases)
      throws InterruptedException {
    return times(cluster, leases, false);
  }

  static List<LeaseTimeToLiveResponse> times(
      Cluster cluster, Collection<Long> leases, boolean withKeys) throws InterruptedException {
    var request = LeaseTimeToLiveRequest.newBuilder().setKeys(withKeys);
    return all(
        leases,
        id -> cluster.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request.setID(id).build()));
  }

  /** Makes a call for each item, many at a time, and returns the responses in the same order. */
  static <T, R> List<R> all(Collection<T> items, Function<T, CompletableFuture<R>> call)
      throws InterruptedException {
    var calls = new ArrayList<CompletableFuture<R>>();
    var responses = new ArrayList<R>();
    for (T item : items) {
      if (calls.size() - responses.size() >= UNDERWAY) {
        responses.add(await(calls.get(responses.size())));
      }
      calls.add(call.apply(item));
    }
    while (responses.size() < calls.size()) {
      responses.add(await(calls.get(responses.size())));
    }
    return responses;
  }

  /** The keys of a lease. */
  static List<ByteString> keys(Cluster cluster, long lease) throws InterruptedException {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    return await(cluster.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request)).getKeysList();
  }
}
