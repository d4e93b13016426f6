package dev.keelson.server.state.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.server.FirstAnswer;
import dev.keelson.server.SignedIn;
import dev.keelson.server.TestCluster;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A right to one key, and the ways by which etcd once gave more for it. */
@Timeout(180)
@Tag("full")
@Tag("safety")
class KeyRightsScenarioTest {
  private static final String END = "\0";

  @TempDir Path directory;

  @Test
  @Tag("AU37")
  void aRightToOneKeyShowsAWatcherNoOther() throws Exception {
    try (var cluster = new TestCluster(directory, 1, "--bcrypt-cost=4").startAll()) {
      var root = SignedIn.switchOn(cluster.client(0).channel());
      root.addUserWithRole("user");
      root.grant("user", Permission.Type.READ, "mine");
      var user = SignedIn.as(cluster.client(0).channel(), "user").channel();

      for (var end : List.of(END, "mine" + END + END, "minf", "z", "\uffff")) {
        var refused = watch(user, "mine", end);
        assertThat(refused.getCanceled()).as("up to '%s'", end).isTrue();
        assertThat(refused.getCancelReason()).contains("permission denied");
      }
      assertThat(watch(user, "", END).getCanceled()).as("everything").isTrue();
      assertThat(watch(user, "mine", "").getCanceled()).isFalse();
      assertThat(watch(user, "mine", "mine" + END).getCanceled()).isFalse();
    }
  }

  private static WatchResponse watch(Channel channel, String key, String end) throws Exception {
    var answer = new FirstAnswer<WatchResponse>();
    var create = WatchCreateRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).build();
    WatchGrpc.newStub(channel)
        .watch(answer)
        .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    return answer.get();
  }

  @Test
  @Tag("AU36")
  void aTransactionShowsNoValueAndTakesNoLeaseThatItsPartsMayNot() throws Exception {
    try (var cluster = new TestCluster(directory, 1, "--bcrypt-cost=4").startAll()) {
      var root = SignedIn.switchOn(cluster.client(0).channel());
      root.addUserWithRole("writer");
      root.grant("writer", Permission.Type.WRITE, "box");
      long lease = leaseOf(root.channel());
      put(root.channel(), "box", "secret", 0);
      put(root.channel(), "theirs", "secret", lease);
      var writer = SignedIn.as(cluster.client(0).channel(), "writer").channel();

      var reading = PutRequest.newBuilder().setKey(bytes("box")).setPrevKv(true).build();
      var taking = DeleteRangeRequest.newBuilder().setKey(bytes("box")).setPrevKv(true).build();
      var attaching = PutRequest.newBuilder().setKey(bytes("box")).setLease(lease).build();
      for (var part :
          List.of(
              RequestOp.newBuilder().setRequestPut(reading).build(),
              RequestOp.newBuilder().setRequestDeleteRange(taking).build(),
              RequestOp.newBuilder().setRequestPut(attaching).build())) {
        assertDenied(writer, TxnRequest.newBuilder().addSuccess(part).build());
        assertDenied(writer, TxnRequest.newBuilder().addFailure(part).build());
        var inner = TxnRequest.newBuilder().addSuccess(part);
        assertDenied(
            writer,
            TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
                .build());
      }

      assertThat(value(root.channel(), "box")).isEqualTo("secret");
      put(writer, "box", "new", 0);
      assertThat(value(root.channel(), "box")).isEqualTo("new");
    }
  }

  private static void assertDenied(Channel channel, TxnRequest txn) {
    var status = Status.OK;
    try {
      var _ = kv(channel).txn(txn);
    } catch (StatusRuntimeException e) {
      status = e.getStatus();
    }
    assertThat(status.getCode()).as("%s", txn).isEqualTo(Status.Code.PERMISSION_DENIED);
  }

  private static long leaseOf(Channel channel) {
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
        .getID();
  }

  private static void put(Channel channel, String key, String value, long lease) {
    var put = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setLease(lease);
    var _ = kv(channel).put(put.build());
  }

  private static String value(Channel channel, String key) {
    var range = RangeRequest.newBuilder().setKey(bytes(key)).build();
    return kv(channel).range(range).getKvs(0).getValue().toStringUtf8();
  }

  private static KVGrpc.KVBlockingStub kv(Channel channel) {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
