package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Deadline;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.cache.CacheListener;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A leader election. Candidates become leader one at a time, in the order in which they campaign.
 * The election uses the same keys as the server's Election service, so both report the same leader.
 * This class is thread-safe.
 *
 * <p>If the leader crashes, the next candidate takes over when the leader's lease expires. A
 * partitioned leader may briefly believe that it still leads, so guard its writes with {@link
 * Leadership#ownership()}. Observers always receive the current leader and see leaders in order,
 * but may miss a leader with a short term.
 */
public final class Election {
  private final KeelsonClient client;
  private final QueuedSession.Kind candidacy;
  private final Bytes prefix;

  /** Creates an election under the prefix {@code name/}, without contacting the cluster. */
  public Election(KeelsonClient client, String name) {
    this(client, Bytes.of(name));
  }

  /** Creates an election whose name need not be text. */
  public Election(KeelsonClient client, Bytes name) {
    this.client = client;
    this.candidacy = QueuedSession.Kind.exclusive(name);
    this.prefix = candidacy.prefix();
  }

  /**
   * A leader, as seen by observers.
   *
   * @param key the leader's key in the election
   * @param token the leader's fencing token
   * @param value the value that the leader last proclaimed
   */
  public record Leader(Bytes key, long token, Bytes value) {
    private static Leader of(KeyValue kv) {
      return new Leader(kv.key(), kv.createRevision(), kv.value());
    }
  }

  /**
   * Waits until the session becomes the leader. There is no timeout.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the candidacy
   */
  public Leadership campaign(KeptLease session, Bytes value) throws InterruptedException {
    return campaign(session, value, Deadline.never()).orElseThrow();
  }

  /**
   * Waits until the session becomes the leader. If the timeout expires first, withdraws the
   * candidacy and returns an empty optional.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the candidacy
   */
  public Optional<Leadership> tryCampaign(KeptLease session, Bytes value, Duration limit)
      throws InterruptedException {
    return campaign(session, value, Deadline.in(limit));
  }

  private Optional<Leadership> campaign(KeptLease session, Bytes value, Deadline deadline)
      throws InterruptedException {
    return new QueuedSession(client, session, candidacy)
        .enter(value, deadline, false)
        .map(Leadership::new);
  }

  /**
   * Returns the current leader, or an empty optional if there is none.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt
   */
  public Optional<Leader> leader() {
    Get all = Get.range(KeyRange.prefix(prefix)).ascendingBy(Get.Order.CREATE_REVISION);
    return first(prefix, client.kv().run(all).keyValues());
  }

  private static Optional<Leader> first(Bytes prefix, Collection<KeyValue> candidates) {
    return candidates.stream()
        .filter(kv -> QueuedSession.belongsTo(prefix, kv))
        .findFirst()
        .map(Leader::of);
  }

  /**
   * Calls the observer with the current leader, and again whenever the leader or its proclaimed
   * value changes. An empty optional means that there is no leader. Calls are made one at a time,
   * and changes are delivered on the client's executor.
   *
   * @return a handle that stops the observation when it is closed
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt during the initial
   *     read, in which case the observer is never called
   */
  public AutoCloseable observe(Consumer<Optional<Leader>> observer) {
    return Cache.of(client, KeyRange.prefix(prefix), Codec.BYTES)
        .listener(new Line(prefix, observer))
        .start();
  }

  /** The candidates in order. Confined to one thread at a time. */
  private static final class Line implements CacheListener<Bytes> {
    private final Consumer<Optional<Leader>> observer;
    private final TreeMap<Long, KeyValue> candidates = new TreeMap<>();
    private final Bytes prefix;
    private Optional<Leader> delivered = Optional.empty();
    private boolean begun;

    Line(Bytes prefix, Consumer<Optional<Leader>> observer) {
      this.prefix = prefix;
      this.observer = requireNonNull(observer, "observer");
    }

    @Override
    public void added(KeyValue key, Bytes value) {
      candidates.put(key.createRevision(), key);
    }

    @Override
    public void changed(KeyValue key, Bytes before, Bytes value) {
      // A key that was deleted and put again since has another place in the queue.
      candidates.values().removeIf(other -> other.key().equals(key.key()));
      candidates.put(key.createRevision(), key);
    }

    @Override
    public void removed(KeyValue last, Bytes before, long revision) {
      candidates.remove(last.createRevision());
    }

    /** Only now, as changes may arrive before those that precede them in the queue. */
    @Override
    public void complete(long revision) {
      Optional<Leader> first = first(prefix, candidates.values());
      if (!begun || !first.equals(delivered)) {
        begun = true;
        delivered = first;
        observer.accept(first);
      }
    }
  }
}
