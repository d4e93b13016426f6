package dev.keelson.system.processes;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.testing.Tier;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Each client writes without a pause through one member, and moves to the next when that is down.
 */
final class RollingClients implements AutoCloseable {
  private static final int CLIENTS = 9;
  private static final Duration SOON = Duration.ofSeconds(60);

  final AtomicLong acknowledged = new AtomicLong();
  final AtomicLong notSent = new AtomicLong();
  final AtomicLong longestPauseNanos = new AtomicLong();
  private final AtomicLong lastAckNanos = new AtomicLong(System.nanoTime());
  private final Map<String, Integer> failures = new TreeMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  RollingClients(List<String> endpoints) {
    IntStream.range(0, CLIENTS)
        .forEach(
            client ->
                threads.add(
                    Thread.ofPlatform()
                        .name("client-" + client)
                        .start(() -> run(endpoints, client))));
  }

  private void run(List<String> endpoints, int client) {
    var channels =
        endpoints.stream()
            .map(target -> NettyChannelBuilder.forTarget(target).usePlaintext().build())
            .toList();
    int at = client % channels.size();
    for (int number = 0; !stopped; number++) {
      if (!put(channels.get(at), "rolling/" + client + "/" + number)) {
        at = (at + 1) % channels.size();
      }
      // Three members and their clients share two cores.
      LockSupport.parkNanos(Tier.choose(15_000_000L, 3_000_000L));
    }
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private boolean put(ManagedChannel channel, String key) {
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8("value"))
            .build();
    try {
      KVGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS).put(request);
      answered();
      return true;
    } catch (StatusRuntimeException e) {
      failed(e.getStatus());
      return false;
    }
  }

  private void answered() {
    acknowledged.incrementAndGet();
    long now = System.nanoTime();
    long pause = now - lastAckNanos.getAndSet(now);
    longestPauseNanos.accumulateAndGet(pause, Math::max);
  }

  /** A client may repeat any request that was never sent (LR16). */
  private synchronized void failed(Status status) {
    boolean refused =
        status.getCode() == Status.Code.UNAVAILABLE
            && String.valueOf(status.getCause()).contains("Connection refused");
    if (refused) {
      notSent.incrementAndGet();
    } else {
      failures.merge(status.getCode() + " " + status.getDescription(), 1, Integer::sum);
    }
  }

  synchronized Map<String, Integer> failures() {
    return new TreeMap<>(failures);
  }

  void awaitMore(long writes) {
    long enough = acknowledged.get() + writes;
    Awaitility.await().atMost(SOON).until(() -> acknowledged.get() >= enough);
  }

  @Override
  public void close() {
    stopped = true;
    for (var thread : threads) {
      try {
        if (!thread.join(SOON.multipliedBy(2))) {
          throw new IllegalStateException(thread.getName() + " does not end");
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", e);
      }
    }
  }
}
