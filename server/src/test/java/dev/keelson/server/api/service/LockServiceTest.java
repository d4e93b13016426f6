package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.v3electionpb.CampaignRequest;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3lockpb.LockGrpc;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.server.api.port.TestPort;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class LockServiceTest {
  private static final ByteString NAME = ByteString.copyFromUtf8("name");

  private final TestPort port = TestPort.start();

  @AfterEach
  void close() {
    port.close();
  }

  /** Another call with the same lease may have been told meanwhile that it has the lock. */
  @Test
  @Tag("K5")
  @Tag("K6")
  void whoGoesAwayAsItGetsTheLockLeavesItToItsLease() {
    port.replica.hold();
    var request = LockRequest.newBuilder().setName(NAME).setLease(1).build();

    goAway(LockGrpc.newFutureStub(port.channel()).lock(request), "v3lockpb.Lock/Lock");

    assertProposals(2);
  }

  /** Nobody else can have its place, and nobody would give it up. */
  @Test
  @Tag("K2")
  void whoGoesAwayWithoutALeaseOfItsOwnTakesItsLockWithIt() {
    port.replica.hold();
    var call =
        LockGrpc.newFutureStub(port.channel()).lock(LockRequest.newBuilder().setName(NAME).build());
    await().until(() -> port.replica.held() == 1);
    port.replica.pass(); // the lease

    goAway(call, "v3lockpb.Lock/Lock");

    assertProposals(4);
  }

  @Test
  @Tag("E2")
  @Tag("E3")
  void whoGoesAwayAsItWinsAnElectionLeavesItToItsLease() {
    port.replica.hold();
    var request = CampaignRequest.newBuilder().setName(NAME).setLease(1).build();

    goAway(
        ElectionGrpc.newFutureStub(port.channel()).campaign(request),
        "v3electionpb.Election/Campaign");

    assertProposals(2);
  }

  @Test
  @Tag("K6")
  void cancelledLockRequestIsNotProposed() {
    port.replica.awaitLeader();
    var request = LockRequest.newBuilder().setName(NAME).setLease(1).build();
    goAway(LockGrpc.newFutureStub(port.channel()).lock(request), "v3lockpb.Lock/Lock");
    assertProposals(1);
  }

  @Test
  @Tag("E3")
  void cancelledCampaignIsNotProposed() {
    port.replica.awaitLeader();
    var request = CampaignRequest.newBuilder().setName(NAME).setLease(1).build();
    goAway(
        ElectionGrpc.newFutureStub(port.channel()).campaign(request),
        "v3electionpb.Election/Campaign");
    assertProposals(1);
  }

  /** The call is already cancelled when the removal of its key is proposed. */
  @Test
  @Tag("K6")
  void cancelledWaiterRemovesItsKeyOnceThereIsALeader() {
    var locks = LockGrpc.newFutureStub(port.channel());
    var request = LockRequest.newBuilder().setName(NAME);
    var _ = LockGrpc.newBlockingStub(port.channel()).lock(request.setLease(1).build());
    var waiting = locks.lock(request.setLease(2).build());
    await().until(() -> port.replica.proposals() == 2);
    port.replica.awaitLeader();

    waiting.cancel(true);
    await().until(() -> port.replica.held() == 1);

    assertProposals(4);
  }

  private void goAway(ListenableFuture<?> call, String method) {
    await().until(() -> port.replica.held() == 1);
    assertThat(call.cancel(true)).isTrue();
    var measures = port.measures.method(method, "unary");
    await().until(() -> measures.handled(Status.Code.CANCELLED.value()) == 1);
  }

  /** With one that comes after all that the call does. */
  private void assertProposals(int expected) {
    port.replica.release();
    // Goes through the log after the place in line, and is answered after that was looked at.
    var put = PutRequest.newBuilder().setKey(NAME).build();
    assertThat(KVGrpc.newBlockingStub(port.channel()).put(put).hasHeader()).isTrue();

    assertThat(port.replica.proposals()).isEqualTo(expected);
  }
}
