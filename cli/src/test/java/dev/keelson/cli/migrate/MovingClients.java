package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.client.Changes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.WatchSpec;
import dev.keelson.client.Watcher;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/**
 * One that writes a key after the other, and one that watches them. They go on at another cluster
 * as soon as they are told of it.
 */
final class MovingClients implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String PREFIX = "written/";

  /**
   * Each write comes so much later than the last. A cut-over needs a target that takes revisions
   * faster than they are written, and etcd may not where a client of Keelson never pauses.
   */
  private static final long SLOWER_NANOS = 10_000;

  /** The user that both clusters know. */
  static final String USER = "root";

  static final String PASSWORD = "secret";

  private final AtomicReference<KeelsonClient> client;

  /** The keys of acknowledged writes, by the revision that each was told. */
  private final Map<Long, String> written = new ConcurrentSkipListMap<>();

  /** The keys that the watcher saw, by the revision of their change. */
  private final ConcurrentSkipListMap<Long, String> seen = new ConcurrentSkipListMap<>();

  private final Queue<String> faults = new ConcurrentLinkedQueue<>();
  private final Thread writer = new Thread(this::write, "writer");
  private Watcher watcher;
  private volatile boolean ended;

  MovingClients(String endpoint) {
    client = new AtomicReference<>(connect(endpoint));
    watcher = watch(1);
    writer.start();
  }

  private static KeelsonClient connect(String endpoint) {
    return KeelsonClient.builder().endpoints(endpoint).credentials(USER, PASSWORD).build();
  }

  private void write() {
    for (int i = 0; !ended; i++) {
      LockSupport.parkNanos(i * SLOWER_NANOS);
      String key = PREFIX + i;
      while (!ended) {
        try {
          long revision = client.get().kv().put(key, "x");
          if (written.put(revision, key) != null) {
            faults.add("two writes have revision " + revision);
          }
          break;
        } catch (KeelsonException e) {
          // Refused, or the client was closed: again, perhaps elsewhere.
          Thread.onSpinWait();
        }
      }
    }
  }

  private Watcher watch(long from) {
    return client.get().watches().listen(WatchSpec.prefix(PREFIX).fromRevision(from), this::see);
  }

  private void see(Changes changes) {
    if (changes.revision() <= newestSeen()) {
      faults.add("revision " + changes.revision() + " came after " + newestSeen());
    }
    seen.put(changes.revision(), changes.changes().getFirst().key().utf8());
  }

  private long newestSeen() {
    return seen.isEmpty() ? 0 : seen.lastKey();
  }

  /** Grants a lease of ten minutes. */
  void grant(long id) {
    var request = LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build();
    var _ = client.get().raw().change(LeaseGrpc.getLeaseGrantMethod(), request).join();
  }

  /** Returns after so many more writes. */
  void awaitWrites(int more) {
    int wanted = written.size() + more;
    Awaitility.await().atMost(PATIENCE).until(() -> written.size() >= wanted);
  }

  /** Both go on there. */
  void change(String endpoint) {
    watcher.close();
    KeelsonClient old = client.getAndSet(connect(endpoint));
    old.close();
    watcher = watch(newestSeen() + 1);
  }

  /** Ends the writer, and compares what it wrote with what was seen and is there now. */
  void check() throws InterruptedException {
    ended = true;
    writer.join();
    Awaitility.await().atMost(PATIENCE).until(() -> seen.keySet().containsAll(written.keySet()));
    assertThat(faults).isEmpty();
    assertThat(seen).containsAllEntriesOf(written);
    for (String key : written.values()) {
      assertThat(client.get().kv().get(key)).as(key).isPresent();
    }
  }

  @Override
  public void close() {
    ended = true;
    watcher.close();
    client.get().close();
  }
}
