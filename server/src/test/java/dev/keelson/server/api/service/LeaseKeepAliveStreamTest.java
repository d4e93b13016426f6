package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.ManualCall;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.lease.LeaseTime;
import dev.keelson.server.replication.replica.Completion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeaseKeepAliveStreamTest {
  @Test
  @Tag("MEM-bound")
  void streamStaysChargedWhileARenewalIsPending() {
    List<Completion<LeaseTime>> pending = new ArrayList<>();
    var store = new MemoryStore();
    var call = new ManualCall<>(LeaseGrpc.getLeaseKeepAliveMethod(), store::openView);
    try (var replica = new FakeReplica(store)) {
      var identity = new ServerIdentity(TestPort.CLUSTER, FakeReplica.MEMBER);
      call.stream(
          LeaseKeepAliveRequest.getDefaultInstance(),
          sink ->
              LeaseKeepAliveStream.open(
                  (_, renewal) -> pending.add(renewal),
                  new ResponseHeaders(identity, replica::status, store::revision),
                  new LeaseAccess(TestAccess.OFF, new LinearizableReads(replica, TestAccess.OFF)),
                  sink));
      call.cancel();
      call.run();
      assertThat(call.account.heldBytes()).isPositive();

      new FakeLeases().keepAlive(1, pending.getFirst());
      call.run();
      assertThat(call.budget.isUnused()).isTrue();
    }
  }
}
