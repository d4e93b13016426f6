package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.storage.mvcc.ForwardingView;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.RangeScan;
import dev.keelson.storage.mvcc.ReadView;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A light client and a flood on one connection. The flood is held, so only order matters. */
@Timeout(120)
class FloodScenarioTest {
  private final Semaphore scansMayEnd = new Semaphore(0);
  private final AtomicInteger attempts = new AtomicInteger();
  private final List<String> longScans = new CopyOnWriteArrayList<>();

  /** A range under {@code /long} passes 5,000 keys, and then waits for the test. */
  private final class LongScans extends ForwardingView {
    private Runnable observer = () -> {};

    LongScans(ReadView view) {
      super(view);
    }

    @Override
    public void observeScans(Runnable given) {
      observer = given;
    }

    @Override
    public RangeScan scan(RangeQuery query, RangeScan.Limits limits) {
      if (query.range() instanceof KeyRange.HalfOpen span) {
        var key = new String(span.from().toArray(), StandardCharsets.UTF_8);
        if (key.startsWith("/long")) {
          attempts.incrementAndGet();
          IntStream.range(0, 5_000).forEach(_ -> observer.run());
          longScans.add(key);
          scansMayEnd.acquireUninterruptibly();
        }
      }
      return super.scan(query, limits);
    }
  }

  @Test
  void shortRangesPassLongOnesAndLongOnesTakeTurnsByPrefix() throws Exception {
    try (var port = TestPort.start()) {
      port.views = () -> new LongScans(port.store.openView());
      var kv = KVGrpc.newFutureStub(port.channel());
      var reads = new ArrayList<Future<?>>();
      try {
        IntStream.range(0, 20).forEach(_ -> reads.add(kv.range(range("/long/flood/"))));
        until(() -> attempts.get() == 20 && longScans.size() == 2);
        reads.add(kv.range(range("/long/other/")));
        until(() -> attempts.get() == 21);

        assertThat(kv.range(range("/short/")).get().getCount()).isZero();

        for (int started = 3; started <= 4; started++) {
          int expected = started;
          scansMayEnd.release();
          until(() -> longScans.size() == expected);
        }
        assertThat(longScans).contains("/long/other/");
      } finally {
        scansMayEnd.release(100);
      }
      for (var read : reads) {
        read.get();
      }
      assertThat(longScans).as("each is read to its end once").hasSize(21);
    }
  }

  @Test
  void aFullReadQueueRejectsOnlyTheFlood() throws Exception {
    try (var port = TestPort.start(new CallBudget(1_000, 64 << 20, 64 << 20, 8))) {
      port.views = () -> new LongScans(port.store.openView());
      var kv = KVGrpc.newFutureStub(port.channel());
      try {
        Future<?> last = kv.range(range("/long/flood/"));
        for (int sent = 1; !last.isDone(); sent++) {
          var previous = last;
          int expected = sent;
          until(() -> attempts.get() == expected || previous.isDone());
          last = previous.isDone() ? previous : kv.range(range("/long/flood/"));
        }

        assertThat(last)
            .failsWithin(Duration.ZERO)
            .withThrowableThat()
            .withMessageContaining("too many requests");
        assertThat(kv.range(range("/short/")).get().getCount()).isZero();
      } finally {
        scansMayEnd.release(100);
      }
    }
  }

  @Test
  void aLightPutAndALeaseGrantPassAFloodThatExhaustsTheMemoryForRequests() throws Exception {
    try (var port = TestPort.start(new CallBudget(1_000, 8 << 20, 64 << 20, 10))) {
      var channel = port.channel();
      var kv = KVGrpc.newFutureStub(channel);
      port.replica.hold();
      var flood = new ArrayList<Future<?>>();
      for (int bytes : new int[] {200_000, 10_000, 500}) {
        for (int i = 0; i < 50; i++) {
          flood.add(kv.put(put("/flood/" + i, bytes)));
        }
        int sent = flood.size();
        until(() -> received(port) == sent);
      }
      until(() -> flood.stream().anyMatch(Future::isDone)); // rejected
      // Has a response only after the member has handled the requests before it.
      until(kv.put(PutRequest.getDefaultInstance())::isDone);
      int inLog = port.replica.proposals();

      var light = kv.put(put("/light/key", 20_000));
      var grant =
          LeaseGrpc.newFutureStub(channel)
              .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build());
      until(() -> port.replica.proposals() == inLog + 2 || light.isDone() || grant.isDone());
      port.replica.release();

      assertThat(light.get().getHeader().getRevision()).isLessThan(20);
      assertThat(grant.get().getTTL()).isEqualTo(60);
    }
  }

  private static long received(TestPort port) {
    return port.measures.method(KVGrpc.getPutMethod().getFullMethodName(), "unary").received();
  }

  private static void until(Callable<Boolean> condition) {
    await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).until(condition);
  }

  private static RangeRequest range(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
        .setSerializable(true)
        .build();
  }

  private static PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }
}
