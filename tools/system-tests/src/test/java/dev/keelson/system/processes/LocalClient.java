package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A client with one endpoint, as under kubeadm. It writes, reads its writes, watches them and keeps
 * a session. Like etcd's Go client, it retries after UNAVAILABLE, but no other error of a stream.
 */
final class LocalClient implements AutoCloseable {
  /** The default of etcd's sessions. */
  private static final Duration TTL = Duration.ofSeconds(60);

  private static final Duration PAUSE = Duration.ofMillis(40);

  private final Store store;
  private final Keys keys;
  private final long lease;
  private final List<Writers.Ack> acks = new CopyOnWriteArrayList<>();
  private final Map<Long, KeyValue> events = new ConcurrentHashMap<>();
  private final Queue<Status> streamErrors = new ConcurrentLinkedQueue<>();
  private final AtomicLong renewals = new AtomicLong();
  private final AtomicLong attempts = new AtomicLong();
  private final AtomicLong watched;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> loops;
  private volatile boolean closed;

  /**
   * @param name separates the keys of this client from others
   */
  LocalClient(String endpoint, String name) {
    store = Store.connect(endpoint);
    keys = new Keys(ByteString.copyFromUtf8(Writers.PREFIX + name + "/"));
    lease = Clusters.answered(() -> store.grantLease(0, TTL.toSeconds())).getID();
    var session = keys.put("session", "").setLease(lease);
    watched = new AtomicLong(Clusters.answered(() -> store.put(session)).getHeader().getRevision());
    loops = List.of(repeat(this::write), repeat(this::watch), repeat(this::renew));
  }

  List<Writers.Ack> acks() {
    return List.copyOf(acks);
  }

  /** The errors after which the client has resumed its watch or its keep-alive stream. */
  List<Status> streamErrors() {
    return List.copyOf(streamErrors);
  }

  /** Waits for further writes, their events and a renewal of the session. */
  void awaitProgress() {
    int wanted = acks.size() + 3;
    long renewed = renewals.get();
    await()
        .atMost(Clusters.PATIENCE)
        .until(
            () -> {
              for (var loop : loops) {
                if (loop.isDone()) {
                  loop.get();
                }
              }
              return acks.size() > wanted
                  && watched.get() >= acks.get(wanted).revision()
                  && renewals.get() > renewed;
            });
    for (var ack : acks().subList(0, wanted)) {
      var event = events.getOrDefault(ack.revision(), KeyValue.getDefaultInstance());
      assertThat(event.getValue().toStringUtf8()).as("the event of %s", ack).isEqualTo(ack.value());
    }
  }

  private Future<?> repeat(Runnable step) {
    return threads.submit(
        () -> {
          while (!closed) {
            try {
              step.run();
            } catch (StatusRuntimeException e) {
              if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                throw e;
              }
              streamErrors.add(e.getStatus());
              store.reconnect();
            }
            LockSupport.parkNanos(PAUSE.toNanos());
          }
        });
  }

  private void write() {
    String name = Long.toString(attempts.incrementAndGet());
    String key = keys.at(name).toStringUtf8();
    String value = "value of " + key;
    try {
      long revision = store.put(keys.put(name, value)).getHeader().getRevision();
      acks.add(new Writers.Ack(key, value, revision));
      assertThat(store.valueOf(keys.at(name))).isEqualTo(value);
    } catch (StatusRuntimeException e) {
      assertThat(e.getStatus().getCode())
          .as("%s", e)
          .isIn(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
    }
  }

  private void watch() {
    try (var stream = store.watchWithLeader()) {
      stream.send(keys.watchEverything().setStartRevision(watched.get() + 1));
      while (!closed) {
        var response = stream.next(PAUSE).orElse(WatchResponse.getDefaultInstance());
        assertThat(response.getCanceled()).as("%s", response).isFalse();
        for (var event : response.getEventsList()) {
          assertThat(event.getType()).as("%s", event).isEqualTo(Event.EventType.PUT);
          long revision = event.getKv().getModRevision();
          events.put(revision, event.getKv());
          assertThat(watched.getAndSet(revision)).isLessThan(revision);
        }
      }
    }
  }

  private void renew() {
    try (var stream = store.keepAlive()) {
      while (!closed) {
        assertThat(stream.renew(lease)).as("the TTL of the session").isPositive();
        renewals.incrementAndGet();
        LockSupport.parkNanos(5 * PAUSE.toNanos());
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    threads.close();
    store.close();
  }
}
