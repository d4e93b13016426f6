package dev.keelson.server.api.fair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** On every member, a lease is renewed on a connection that also floods with puts and ranges. */
@Timeout(600)
@Tag("full")
@Tag("safety")
class LeasesDuringFloodTest {
  private static final int MEMBERS = 3;
  private static final int TTL_SECONDS = 30;
  private static final int PUTS_IN_FLIGHT = 500;
  private static final int RANGES_IN_FLIGHT = 16;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);
  private static final RangeRequest LARGE_RANGE =
      RangeRequest.newBuilder().setKey(bytes("/large/")).setRangeEnd(bytes("/large0")).build();

  @TempDir private Path directory;

  @Test
  void renewedLeasesOutliveAnAbandonedLeaseWithTwiceTheTtl() throws StartException {
    try (var cluster = new TestCluster(directory, MEMBERS, "--election-timeout=5000").startAll()) {
      var observer = cluster.client(cluster.awaitLeader());
      fill(observer);
      var tenants = new ArrayList<Tenant>();
      try {
        for (int member = 0; member < MEMBERS; member++) {
          long lease = leasedKey(observer, "/renewed/" + member, TTL_SECONDS);
          tenants.add(new Tenant(cluster.clientPort(member), lease));
        }
        tenants.forEach(Tenant::flood);
        var _ = leasedKey(observer, "/abandoned", 2 * TTL_SECONDS);

        await()
            .atMost(Duration.ofMinutes(5))
            .pollInterval(Duration.ofSeconds(1))
            .until(() -> observer.range("/abandoned", true).getCount() == 0);

        for (int member = 0; member < MEMBERS; member++) {
          assertThat(observer.get("/renewed/" + member)).as("lease on %d", member).isEqualTo("v");
          assertThat(tenants.get(member).puts).hasPositiveValue();
          assertThat(tenants.get(member).ranges).hasPositiveValue();
        }
      } finally {
        tenants.forEach(Tenant::close);
      }
    }
  }

  /** More keys than the reserved read thread accepts. */
  private static void fill(TestClient client) {
    for (int batch = 0; batch < 50; batch++) {
      var txn = TxnRequest.newBuilder();
      for (int i = 0; i < 100; i++) {
        var key = bytes("/large/" + batch + "-" + i);
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(VALUE);
      }
      var _ = client.kv().txn(txn.build());
    }
  }

  private static long leasedKey(TestClient client, String key, int ttl) {
    long id =
        client.leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttl).build()).getID();
    var put = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v")).setLease(id);
    var _ = client.kv().put(put.build());
    return id;
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** One connection with a keepalive stream and a flood. */
  private static final class Tenant implements StreamObserver<LeaseKeepAliveResponse> {
    final AtomicInteger puts = new AtomicInteger();
    final AtomicInteger ranges = new AtomicInteger();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ManagedChannel channel;
    private final long lease;
    private final List<StreamObserver<LeaseKeepAliveRequest>> streams = new ArrayList<>();
    private volatile boolean needsStream = true;
    private volatile boolean closed;

    Tenant(int port, long lease) {
      this.channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
      this.lease = lease;
      // On its own thread, because starting a flood can take longer than the TTL on a busy machine.
      var _ = timer.scheduleWithFixedDelay(this::renew, 0, 1, TimeUnit.SECONDS);
    }

    void flood() {
      var kv = KVGrpc.newFutureStub(channel);
      for (int i = 0; i < PUTS_IN_FLIGHT; i++) {
        var put = PutRequest.newBuilder().setKey(bytes("/flood/" + i)).setValue(VALUE).build();
        repeat(() -> kv.put(put), puts);
      }
      for (int i = 0; i < RANGES_IN_FLIGHT; i++) {
        repeat(() -> kv.range(LARGE_RANGE), ranges);
      }
    }

    private void repeat(Supplier<ListenableFuture<?>> call, AtomicInteger successes) {
      if (closed) {
        return;
      }
      var response = call.get();
      response.addListener(
          () -> {
            if (response.state() == Future.State.SUCCESS) {
              successes.incrementAndGet();
            }
            repeat(call, successes);
          },
          ForkJoinPool.commonPool());
    }

    /** Reopens a failed stream, as clients do. */
    private void renew() {
      if (needsStream) {
        needsStream = false;
        streams.add(LeaseGrpc.newStub(channel).leaseKeepAlive(this));
      }
      streams.getLast().onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {}

    @Override
    public void onError(Throwable failure) {
      needsStream = true;
    }

    @Override
    public void onCompleted() {
      needsStream = true;
    }

    void close() {
      closed = true;
      timer.shutdownNow();
      channel.shutdownNow();
    }
  }
}
