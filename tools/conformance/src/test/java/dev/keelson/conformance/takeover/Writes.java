package dev.keelson.conformance.takeover;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthRoleDeleteRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.etcdserverpb.AuthUserDeleteRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.conformance.store.Store;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Random requests to etcd, and the record of which ones it has acknowledged. */
final class Writes {
  /** Errors of requests that etcd has applied without effect, such as an unknown lease. */
  private static final Set<Status.Code> FINAL =
      EnumSet.of(Status.Code.NOT_FOUND, Status.Code.FAILED_PRECONDITION, Status.Code.OUT_OF_RANGE);

  private static final long UNANSWERED_MILLIS = 300;

  /** Keys that are written once, with their revisions. */
  final Map<String, Long> acknowledged = new HashMap<>();

  /** Keys whose put got no response, and may or may not be committed. */
  final Set<String> uncertain = new HashSet<>();

  long lastAcknowledged;

  private final Random random;
  private int counter;

  Writes(Random random) {
    this.random = random;
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private PutRequest.Builder put(String key) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v" + random.nextInt(1000)));
  }

  /** Repeats the request until etcd has applied it. */
  private static void apply(EtcdCluster cluster, Consumer<Store> request) {
    var _ =
        cluster.call(
            store -> {
              try {
                request.accept(store);
              } catch (StatusRuntimeException e) {
                if (!FINAL.contains(e.getStatus().getCode())) {
                  throw e;
                }
              }
              return true;
            });
  }

  /** A few requests of any kind; the last one is a put, whose revision follows all of them. */
  void some(EtcdCluster cluster) {
    for (int left = random.nextInt(10); left > 0; left--) {
      apply(cluster, random.nextInt(3) == 0 ? authRequest() : keyRequest());
    }
    one(cluster);
  }

  void one(EtcdCluster cluster) {
    lastAcknowledged =
        cluster.call(
            store -> {
              String key = "once/" + ++counter;
              uncertain.add(key);
              var put = PutRequest.newBuilder().setKey(bytes(key));
              long revision = store.put(put).getHeader().getRevision();
              uncertain.remove(key);
              acknowledged.put(key, revision);
              return revision;
            });
  }

  private Consumer<Store> keyRequest() {
    var put = put("shared/" + random.nextInt(6));
    long lease = 1L + random.nextInt(3);
    long ttl = 3_000L + random.nextInt(600);
    long compaction = lastAcknowledged - random.nextInt(10);
    var delete =
        DeleteRangeRequest.newBuilder().setKey(put.getKey()).setRangeEnd(bytes("shared/3"));
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("txn").setLease(lease)));
    return switch (random.nextInt(9)) {
      case 0, 1 -> store -> store.grantLease(lease, ttl);
      case 2, 3 -> store -> store.put(put.setLease(lease));
      case 4 -> store -> store.revoke(lease);
      case 5 -> store -> store.delete(delete);
      case 6 -> store -> KVGrpc.newBlockingStub(store.channel()).txn(txn.build());
      case 7 -> store -> store.compact(Math.max(1, compaction));
      default -> store -> store.put(put);
    };
  }

  private Consumer<Store> authRequest() {
    String user = "user" + random.nextInt(2);
    String role = "role" + random.nextInt(2);
    var permission =
        Permission.newBuilder()
            .setKey(bytes("shared/" + random.nextInt(3)))
            .setPermTypeValue(random.nextInt(3));
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission);
    var password = AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword("other");
    return switch (random.nextInt(9)) {
      case 0, 1 -> addUser(user);
      case 2, 3 -> addRole(role);
      case 4 -> grantRole(user, role);
      case 5 -> store -> store.auth().roleGrantPermission(grant.build());
      case 6 -> store -> store.auth().userChangePassword(password.build());
      case 7 ->
          store ->
              store.auth().userDelete(AuthUserDeleteRequest.newBuilder().setName(user).build());
      default ->
          store ->
              store.auth().roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role).build());
    };
  }

  private static Consumer<Store> addUser(String name) {
    var request = AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build();
    return store -> store.auth().userAdd(request);
  }

  private static Consumer<Store> addRole(String name) {
    return store -> store.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
  }

  private static Consumer<Store> grantRole(String user, String role) {
    var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    return store -> store.auth().userGrantRole(request);
  }

  void enableAuthentication(EtcdCluster cluster) {
    apply(cluster, addUser(Login.ROOT));
    apply(cluster, addRole(Login.ROOT));
    apply(cluster, grantRole(Login.ROOT, Login.ROOT));
    apply(cluster, store -> store.auth().authEnable(AuthEnableRequest.getDefaultInstance()));
  }

  /**
   * Sends puts to a member that has no majority, and waits for their deadline.
   *
   * @return their keys
   */
  List<String> unanswered(Store store) {
    var keys = new ArrayList<String>();
    var calls = new ArrayList<CompletableFuture<Boolean>>();
    var stub = store.concurrently().withDeadlineAfter(UNANSWERED_MILLIS, TimeUnit.MILLISECONDS);
    for (int left = 1 + random.nextInt(60); left > 0; left--) {
      keys.add("unanswered/" + ++counter);
      var ended = new CompletableFuture<Boolean>();
      stub.put(put(keys.getLast()).build()).addListener(() -> ended.complete(true), Runnable::run);
      calls.add(ended);
    }
    calls.forEach(CompletableFuture::join);
    return keys;
  }
}
