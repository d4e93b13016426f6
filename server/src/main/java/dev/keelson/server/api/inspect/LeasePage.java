package dev.keelson.server.api.inspect;

import com.google.protobuf.ByteString;
import dev.keelson.api.console.LeaseState;
import dev.keelson.api.console.LeasesRequest;
import dev.keelson.api.console.LeasesResponse;
import dev.keelson.api.console.Queue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.support.values.ValueDecoder;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.StoredLease;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the leases and queues of one {@code Inspect.Leases} call, without remaining times. */
final class LeasePage {
  private static final int BATCH = 256;
  private static final int SHOWN_KEYS = 10;
  private static final int COUNTED_KEYS = 1_000;
  private static final int SHOWN_ENTRIES = 100;
  private static final int SHOWN_VALUE_BYTES = 256;
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  /** A prefix with more keys is not taken for a queue. */
  private static final int MAX_QUEUE_KEYS = 10_000;

  /** Hidden leases that one turn on the Inspect thread skips. */
  private static final int SKIPPED_PER_TURN = 1_024;

  private final LeasesRequest request;
  private final ValueDecoder values;
  private final LeasesResponse.Builder response = LeasesResponse.newBuilder();
  private final Set<ByteString> queues = new HashSet<>();
  private long responseBytes;

  /** Has the view of the current turn, and the budget of the first. */
  private Inspection inspection;

  private long next;
  private boolean full;
  private boolean complete = true;

  /** Reads the first turn. */
  static LeasePage read(LeasesRequest request, Inspection inspection, ValueDecoder values) {
    var page = new LeasePage(request, inspection, values);
    page.begin();
    return page;
  }

  private LeasePage(LeasesRequest request, Inspection inspection, ValueDecoder values) {
    this.request = request;
    this.inspection = inspection;
    this.values = values;
  }

  private void begin() {
    response.setHeader(inspection.header());
    if (request.getId() == 0) {
      next = start(request.getCursor());
      complete = list();
    } else {
      var lease = inspection.view().lease(request.getId()).filter(this::isVisible);
      add(lease.orElseThrow(() -> new InspectException(EtcdError.LEASE_NOT_FOUND)), COUNTED_KEYS);
    }
  }

  /** False if the page needs another turn. */
  boolean isComplete() {
    return complete;
  }

  /** Reads another turn. */
  LeasePage resume(Inspection turn) {
    if (turn.session().state().revision() != inspection.session().state().revision()) {
      throw new InspectException(EtcdError.AUTH_OLD_REVISION);
    }
    inspection =
        new Inspection(
            turn.view(), turn.session(), turn.client(), inspection.budget(), turn.header());
    response.setHeader(turn.header());
    complete = list();
    return this;
  }

  LeasesResponse.Builder response() {
    return response;
  }

  private static long start(ByteString cursor) {
    if (!cursor.isEmpty() && cursor.size() != Long.BYTES) {
      throw InspectException.invalid("the cursor is not from an earlier response");
    }
    return cursor.isEmpty() ? 0 : cursor.asReadOnlyByteBuffer().getLong();
  }

  /**
   * A cursor is the ID of a lease, so a page never ends at one that the caller may not see. Returns
   * false if only the turn ends there.
   */
  private boolean list() {
    int limit = ClusterCalls.rows(request.getLimit());
    int skipped = 0;
    List<StoredLease> batch;
    do {
      if (skipped >= SKIPPED_PER_TURN) {
        return false;
      }
      batch = inspection.view().content().leasesFrom(next, BATCH);
      for (var lease : batch) {
        next = lease.id() + 1;
        if (!isVisible(lease)) {
          skipped++;
          continue;
        }
        if (full) {
          response.setNextCursor(
              ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(lease.id()).array()));
          return true;
        }
        add(lease, SHOWN_KEYS);
        full = response.getLeasesCount() == limit || isSpent();
      }
    } while (batch.size() == BATCH && next != 0); // IDs are unsigned, so 0 follows the last
    return true;
  }

  private boolean isSpent() {
    return responseBytes >= MAX_RESPONSE_BYTES || inspection.budget().isSpent();
  }

  private boolean isVisible(StoredLease lease) {
    var permissions = inspection.session().keyPermissions();
    if (permissions.isUnlimited()) {
      return true;
    }
    var attached = inspection.view().attachedKeys(lease.id());
    return attached.iterator().hasNext() && permissions.mayReadAll(attached).isEmpty();
  }

  private void add(StoredLease lease, int shownKeys) {
    var state = LeaseState.newBuilder().setId(lease.id()).setGrantedSeconds(lease.ttlSeconds());
    for (var key : inspection.view().attachedKeys(lease.id())) {
      if (state.getKeyCount() == COUNTED_KEYS) {
        state.setMoreKeys(true);
        break;
      }
      state.setKeyCount(state.getKeyCount() + 1);
      inspection.budget().spend(key.length());
      if (state.getKeysCount() < shownKeys && responseBytes < MAX_RESPONSE_BYTES) {
        state.addKeys(wire(key));
        responseBytes += key.length();
        queueName(wire(key), lease.id()).filter(queues::add).ifPresent(this::addQueue);
      }
    }
    response.addLeases(state.setRemainingSeconds(-1));
  }

  /** The name of the lock or election, if the key has the form of a place in its queue (K1). */
  private static Optional<ByteString> queueName(ByteString key, long lease) {
    var suffix = ByteString.copyFromUtf8("/" + Long.toString(lease, 16));
    return key.endsWith(suffix)
        ? Optional.of(key.substring(0, key.size() - suffix.size()))
        : Optional.empty();
  }

  private void addQueue(ByteString name) {
    var prefix = stored(name, "/");
    if (!inspection.readable().coversPrefix(prefix)) {
      return;
    }
    // As in etcd, every key below the name has a place in the queue.
    var places = new ArrayList<KeyValue>();
    inspection
        .view()
        .walk(
            new KeyRange.HalfOpen(prefix, stored(name, "0")),
            false,
            place -> places.add(place) && places.size() <= MAX_QUEUE_KEYS);
    if (places.size() > MAX_QUEUE_KEYS) {
      return;
    }
    places.sort(Comparator.comparingLong(KeyValue::createRevision));
    var queue = Queue.newBuilder().setName(name).setLength(places.size());
    for (var place : places.subList(0, Math.min(places.size(), SHOWN_ENTRIES))) {
      if (queue.getEntriesCount() == 0 || responseBytes < MAX_RESPONSE_BYTES) {
        inspection.view().walk(new KeyRange.Single(place.key()), true, kv -> addEntry(queue, kv));
      }
    }
    response.addQueues(queue);
  }

  private boolean addEntry(Queue.Builder queue, KeyValue place) {
    var key = wire(place.key());
    var value = wire(place.value());
    var entry =
        queue
            .addEntriesBuilder()
            .setKey(key)
            .setLease(place.lease())
            .setCreateRevision(place.createRevision());
    new Origins(inspection)
        .of(place.createRevision())
        .ifPresent(
            origin ->
                entry
                    .setSinceMillis(origin.getTimeMillis())
                    .setUser(origin.getUser())
                    .setAddress(origin.getAddress()));
    if (!value.isEmpty()) {
      queue.setElection(true);
      if (!values.isMasked(key, value)) {
        entry.setValue(value.substring(0, Math.min(value.size(), SHOWN_VALUE_BYTES)));
      }
    }
    inspection.budget().spend(value.size());
    responseBytes += key.size() + entry.getValue().size();
    return false;
  }

  private static Bytes stored(ByteString name, String suffix) {
    return Bytes.wrap(name.concat(ByteString.copyFromUtf8(suffix)).toByteArray());
  }

  private static ByteString wire(Bytes bytes) {
    return ByteString.copyFrom(bytes.backingArray(), bytes.backingOffset(), bytes.length());
  }
}
