package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare.CompareResult;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import dev.keelson.conformance.store.Txn;
import dev.keelson.conformance.store.WatchSession;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Uses one prefix as a Kubernetes API server does, and compares every response and watch event with
 * a model. As the only writer of its prefix, it needs just the live keys and the writes that its
 * watch has not yet delivered. Only {@link #watchedRevision} is thread-safe.
 */
final class EnduranceClient implements AutoCloseable {
  private static final int OBJECTS = 250;
  private static final int PAGE = 100;
  private static final int WRITES_PER_LIST = 300;
  private static final long TIMEOUT_NANOS = Clusters.PATIENCE.toNanos();

  /** The sums over all clients. */
  static final class Totals {
    final LongAdder writes = new LongAdder();
    final LongAdder recovered = new LongAdder();
    final LongAdder failures = new LongAdder();
    final LongAdder events = new LongAdder();
    final LongAdder expired = new LongAdder();
    final LongAdder resumes = new LongAdder();
    final LongAdder lists = new LongAdder();

    @Override
    public String toString() {
      return ("%s writes (%s applied without a response), %s failed calls, %s watch events,"
              + " %s expired keys, %s resumed watches, %s lists")
          .formatted(writes, recovered, failures, events, expired, resumes, lists);
    }
  }

  /** A delete has version 0, and also revision 0 if its response was lost. */
  private record Write(KeyValue kv, KeyValue previous, long nanos) {}

  private final Keys keys;
  private final Supplier<Store> connections;
  private final boolean roams;
  private final Duration ttl;
  private final Random random;
  private final Totals totals;
  private final List<String> names = new ArrayList<>();
  private final Map<String, KeyValue> model = new HashMap<>();
  private final Queue<Write> undelivered = new ArrayDeque<>();
  private final Map<String, Long> earliestExpiry = new HashMap<>();

  /** Objects whose first create may still be in flight, and would succeed after a delete. */
  private final Map<String, Long> keptUntil = new HashMap<>();

  /** Events whose lease expired before the outcome of their create was known. */
  private final Set<String> abandoned = new HashSet<>();

  private Store store;
  private WatchSession watch;
  private volatile long watchedRevision = 1;
  private long steps;
  private long failures;
  private long lease;
  private long leaseRequested;

  /**
   * @param connections connects to any member
   * @param roams whether to reconnect for each list, instead of only after a failure
   */
  EnduranceClient(
      String prefix,
      Supplier<Store> connections,
      boolean roams,
      Duration ttl,
      long seed,
      Totals totals) {
    this.keys = new Keys(ByteString.copyFromUtf8(prefix));
    this.connections = connections;
    this.roams = roams;
    this.ttl = ttl;
    this.random = new Random(seed);
    this.totals = totals;
    store = connections.get();
    watch = store.watchWithLeader();
    startWatch();
  }

  /** The client never again reads an earlier revision. */
  long watchedRevision() {
    return watchedRevision;
  }

  /** Makes one write. Names are never reused, which exposes state that outlives a deleted key. */
  void step() {
    steps++;
    keptUntil.values().removeIf(EnduranceClient::hasPassed);
    if (random.nextInt(8) == 0) {
      createEvent("events/" + steps);
    } else if (names.size() < OBJECTS) {
      String name = "objects/" + steps;
      long before = failures;
      put(name, 0);
      names.add(name);
      if (failures > before) {
        keptUntil.put(name, System.nanoTime() + TIMEOUT_NANOS);
      }
    } else {
      String name = names.get(random.nextInt(OBJECTS));
      if (random.nextInt(8) == 0 && !keptUntil.containsKey(name)) {
        delete(name);
      } else {
        put(name, 0);
      }
    }
    totals.writes.increment();
    if (random.nextInt(WRITES_PER_LIST) == 0) {
      if (roams) {
        reconnect();
      }
      compare(retry(() -> list(store)));
    }
    readWatch(Duration.ZERO);
  }

  /** Waits until the watch has delivered every write, and the expiry of every event. */
  void finish() {
    while (!undelivered.isEmpty() || !earliestExpiry.isEmpty()) {
      readWatch(Duration.ofMillis(100));
    }
  }

  void compareWith(Store other) {
    compare(Clusters.answered(() -> list(other)));
  }

  private void createEvent(String name) {
    if (lease == 0 || hasPassed(leaseRequested + ttl.toNanos() / 4)) {
      leaseRequested = System.nanoTime();
      lease = retry(() -> store.grantLease(0, ttl.toSeconds())).getID();
    }
    long expiry = leaseRequested + ttl.toNanos();
    try {
      put(name, lease);
      earliestExpiry.put(name, expiry);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.NOT_FOUND || !hasPassed(expiry)) {
        throw e;
      }
      abandoned.add(name);
    }
  }

  private void put(String name, long leaseId) {
    byte[] bytes = new byte[leaseId == 0 ? random.nextInt(1_024, 5_120) : 600];
    random.nextBytes(bytes);
    var value = ByteString.copyFrom(bytes);
    KeyValue old = modelOf(name);
    var response = swap(name, Txn.op(keys.put(name, "").setValue(value).setLease(leaseId)));
    long revision =
        response.getSucceeded()
            ? response.getHeader().getRevision()
            : found(response).getModRevision();
    var written =
        KeyValue.newBuilder()
            .setKey(keys.at(name))
            .setValue(value)
            .setLease(leaseId)
            .setVersion(old.getVersion() + 1)
            .setCreateRevision(old.getVersion() == 0 ? revision : old.getCreateRevision())
            .setModRevision(revision)
            .build();
    if (!response.getSucceeded()) {
      expect("a repeated put", written, found(response));
    }
    model.put(name, written);
    undelivered.add(new Write(written, old, System.nanoTime()));
  }

  private void delete(String name) {
    var response = swap(name, Txn.op(keys.delete(name)));
    var tombstone = KeyValue.newBuilder().setKey(keys.at(name));
    if (response.getSucceeded()) {
      tombstone.setModRevision(response.getHeader().getRevision());
    } else {
      expect("a repeated delete", KeyValue.getDefaultInstance(), found(response));
    }
    names.remove(name);
    undelivered.add(new Write(tombstone.build(), modelOf(name), System.nanoTime()));
    model.remove(name);
  }

  /**
   * Repeats a write until its outcome is known. Only an earlier attempt may fail the comparison.
   */
  private TxnResponse swap(String name, RequestOp write) {
    var txn =
        new Txn()
            .when(keys.modified(name, CompareResult.EQUAL, modelOf(name).getModRevision()))
            .then(write)
            .otherwise(Txn.op(keys.get(name)));
    long before = failures;
    TxnResponse response = retry(() -> store.txn(txn));
    if (!response.getSucceeded()) {
      if (failures == before) {
        throw mismatch("a compare-and-swap", modelOf(name), found(response));
      }
      totals.recovered.increment();
    }
    return response;
  }

  private static KeyValue found(TxnResponse failed) {
    var range = failed.getResponses(0).getResponseRange();
    return range.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : range.getKvs(0);
  }

  private Map<String, KeyValue> list(Store source) {
    var listed = new HashMap<String, KeyValue>();
    var request = keys.everything().setLimit(PAGE);
    while (true) {
      var page = source.range(request);
      page.getKvsList().forEach(kv -> listed.put(keys.name(kv), kv));
      if (!page.getMore()) {
        return listed;
      }
      request.setKey(page.getKvsList().getLast().getKey().concat(Keys.NO_END));
      if (request.getRevision() == 0) {
        request.setRevision(page.getHeader().getRevision());
      }
    }
  }

  private void compare(Map<String, KeyValue> listed) {
    listed.forEach((name, kv) -> expect("a list", modelOf(name), kv));
    for (String name : model.keySet()) {
      if (!listed.containsKey(name) && !mayHaveExpired(name)) {
        throw mismatch("a list", modelOf(name), KeyValue.getDefaultInstance());
      }
    }
    totals.lists.increment();
  }

  private void readWatch(Duration wait) {
    Optional<WatchResponse> next = retry(() -> watch.next(wait));
    while (next.isPresent()) {
      WatchResponse response = next.get();
      assertThat(response.getCanceled()).as("the watch was canceled: %s", response).isFalse();
      response.getEventsList().forEach(this::check);
      next = retry(() -> watch.next(wait));
    }
    Write oldest = undelivered.peek();
    if (oldest != null && hasPassed(oldest.nanos() + TIMEOUT_NANOS)) {
      throw mismatch("the watch", oldest.kv(), KeyValue.getDefaultInstance());
    }
    // Each change of the leader can extend a lease.
    earliestExpiry.forEach(
        (name, expiry) -> {
          if (hasPassed(expiry + 3 * TIMEOUT_NANOS)) {
            throw new AssertionError("the watch reported no expiry of " + describe(modelOf(name)));
          }
        });
  }

  private void check(Event event) {
    KeyValue kv = event.getKv();
    String name = keys.name(kv);
    assertThat(kv.getModRevision()).as("order of events").isGreaterThanOrEqualTo(watchedRevision);
    if (event.getType() == Event.EventType.DELETE && mayHaveExpired(name)) {
      expect("prev_kv of an expiry", modelOf(name), event.getPrevKv());
      earliestExpiry.remove(name);
      model.remove(name);
      totals.expired.increment();
    } else if (!abandoned.contains(name)) {
      Write write = undelivered.poll();
      if (write == null) {
        throw mismatch("the watch", KeyValue.getDefaultInstance(), kv);
      }
      KeyValue expected = write.kv();
      boolean hasRevision = expected.getModRevision() != 0;
      expect("the watch", expected, hasRevision ? kv : kv.toBuilder().clearModRevision().build());
      expect("prev_kv", write.previous(), event.getPrevKv());
    }
    watchedRevision = kv.getModRevision();
    totals.events.increment();
  }

  private <T> T retry(Supplier<T> call) {
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    while (true) {
      try {
        return call.get();
      } catch (StatusRuntimeException e) {
        if (!isTransient(e) || hasPassed(deadline) || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        failures++;
        totals.failures.increment();
        LockSupport.parkNanos(200_000_000);
        reconnect();
      }
    }
  }

  private static boolean isTransient(StatusRuntimeException failure) {
    return switch (failure.getStatus().getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> true;
      // gRPC also uses these codes for a broken connection. A member's status has no cause.
      case UNKNOWN, INTERNAL -> failure.getCause() != null;
      // A member that has lost its disk rejoins as a learner.
      default ->
          EtcdError.NOT_SUPPORTED_FOR_LEARNER
              .message()
              .equals(failure.getStatus().getDescription());
    };
  }

  private void reconnect() {
    store.close();
    store = connections.get();
    watch = store.watchWithLeader();
    startWatch();
    totals.resumes.increment();
  }

  private void startWatch() {
    watch.send(keys.watchEverything().setStartRevision(watchedRevision + 1).setPrevKv(true));
  }

  private KeyValue modelOf(String name) {
    return model.getOrDefault(name, KeyValue.getDefaultInstance());
  }

  private boolean mayHaveExpired(String name) {
    Long expiry = earliestExpiry.get(name);
    return expiry != null && hasPassed(expiry);
  }

  private static boolean hasPassed(long nanos) {
    return System.nanoTime() - nanos >= 0;
  }

  static void expect(String source, KeyValue expected, KeyValue actual) {
    if (!expected.equals(actual)) {
      throw mismatch(source, expected, actual);
    }
  }

  private static AssertionError mismatch(String source, KeyValue expected, KeyValue actual) {
    return new AssertionError(
        "%s returned %s instead of %s".formatted(source, describe(actual), describe(expected)));
  }

  private static String describe(KeyValue kv) {
    return kv.getKey().isEmpty()
        ? "nothing"
        : "%s (revision %d, version %d, value hash %x)"
            .formatted(
                kv.getKey().toStringUtf8(),
                kv.getModRevision(),
                kv.getVersion(),
                kv.getValue().hashCode());
  }

  @Override
  public void close() {
    store.close();
  }
}
