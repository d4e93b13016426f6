package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.lease.LeaseTime;
import dev.keelson.server.lease.Leases;
import dev.keelson.server.replication.replica.Completion;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeaseKeepAliveStreamTest {
  @Test
  @Tag("MEM-bound")
  @SuppressWarnings("unchecked")
  void streamStaysChargedWhileARenewalIsPending() {
    List<String> calls = new ArrayList<>();
    List<Runnable> pending = new ArrayList<>();
    StreamSink<LeaseKeepAliveResponse> sink =
        recording(StreamSink.class, (method, _) -> calls.add(method));
    var leases =
        recording(
            Leases.class,
            (_, arguments) ->
                pending.add(
                    () -> new FakeLeases().keepAlive(1, (Completion<LeaseTime>) arguments[1])));
    var store = new MemoryStore();
    try (var replica = new FakeReplica(store)) {
      var identity = new ServerIdentity(TestPort.CLUSTER, FakeReplica.MEMBER);
      var stream =
          LeaseKeepAliveStream.open(
              leases::keepAlive,
              new ResponseHeaders(identity, replica::status, store::revision),
              new LeaseAccess(TestAccess.OFF, new LinearizableReads(replica, TestAccess.OFF)),
              sink);

      stream.message(LeaseKeepAliveRequest.getDefaultInstance());
      stream.ended();

      assertThat(calls).containsOnlyOnce("retain").doesNotContain("release");
      pending.forEach(Runnable::run);
      assertThat(calls).containsOnlyOnce("release");
    }
  }

  private static <T> T recording(Class<T> type, BiConsumer<String, Object[]> calls) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              calls.accept(method.getName(), arguments);
              return null;
            }));
  }
}
