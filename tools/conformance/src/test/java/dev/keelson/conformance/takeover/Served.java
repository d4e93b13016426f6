package dev.keelson.conformance.takeover;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AuthRoleGetRequest;
import dev.keelson.api.etcdserverpb.AuthRoleListRequest;
import dev.keelson.api.etcdserverpb.AuthUserGetRequest;
import dev.keelson.api.etcdserverpb.AuthUserListRequest;
import dev.keelson.api.etcdserverpb.LeaseLeasesRequest;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.conformance.store.Store;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a cluster serves.
 *
 * @param history all keys at each revision that is not compacted, up to the last acknowledged one
 * @param state leases, users and roles
 */
record Served(
    long clusterId,
    long revision,
    List<KeyValue> keys,
    Map<Long, List<KeyValue>> history,
    List<String> state,
    List<Member> members) {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  static Served read(Store store, long acknowledged) {
    var newest = store.range(all());
    var history = new TreeMap<Long, List<KeyValue>>();
    try {
      for (long at = Math.min(acknowledged, newest.getHeader().getRevision()); at > 0; at--) {
        history.put(at, store.range(all().setRevision(at)).getKvsList());
      }
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
        throw e;
      }
    }
    return new Served(
        newest.getHeader().getClusterId(),
        newest.getHeader().getRevision(),
        newest.getKvsList(),
        history,
        state(store),
        store.memberList().getMembersList());
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL);
  }

  private static List<String> state(Store store) {
    var rows = new ArrayList<String>();
    var leases = store.lease().leaseLeases(LeaseLeasesRequest.getDefaultInstance());
    for (var status : leases.getLeasesList()) {
      var lease = store.timeToLive(status.getID());
      var keys = lease.getKeysList().stream().map(ByteString::toStringUtf8).sorted().toList();
      rows.add("lease %d ttl=%d keys=%s".formatted(lease.getID(), lease.getGrantedTTL(), keys));
    }
    for (var user :
        store.auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      var found = store.auth().userGet(AuthUserGetRequest.newBuilder().setName(user).build());
      rows.add("user %s roles=%s %s".formatted(user, found.getRolesList(), login(store, user)));
    }
    for (var role :
        store.auth().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      var found = store.auth().roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build());
      // Since etcd 3.5 the role root lists a permission that is not stored.
      rows.add("role %s %s".formatted(role, role.equals(Login.ROOT) ? "" : found.getPermList()));
    }
    return rows.stream().sorted().toList();
  }

  /** Shows whether authentication is enabled, and whether the password has changed. */
  private static Status.Code login(Store store, String user) {
    try {
      var _ = Login.token(store, user);
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      var code = e.getStatus().getCode();
      if (code != Status.Code.FAILED_PRECONDITION && code != Status.Code.INVALID_ARGUMENT) {
        throw e;
      }
      return code;
    }
  }
}
