package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.CompactedException;
import dev.keelson.client.Condition;
import dev.keelson.client.Coordination;
import dev.keelson.client.Deadline;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.GetResult;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Op;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.Watcher;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.cache.CacheListener;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A configuration of any number of keys that is replaced atomically. The publisher writes the new
 * configuration to an inactive buffer, and then activates that buffer by updating one key. This
 * class is thread-safe.
 *
 * <p>Readers see either the old or the new configuration, never a mix, even if a publisher crashes.
 * A publisher that is overtaken by another throws {@link OwnershipLostException} and has published
 * nothing. A publisher that throws {@link dev.keelson.client.IndefiniteException} may have
 * published. Call {@link #current} to find out.
 */
public final class DoubleBufferedConfiguration {
  private static final Logger LOG = EscapingLogger.of(DoubleBufferedConfiguration.class);
  private static final int KEYS_AT_ONCE = 100;

  /** Far below the default limit of a request, which is 1.5 MiB. */
  private static final int BYTES_AT_ONCE = 256 << 10;

  private final KeelsonClient client;
  private final Bytes active;
  private final Bytes draft;
  private final Bytes buffers;

  /** Creates a configuration under the prefix {@code name/}, without contacting the cluster. */
  public DoubleBufferedConfiguration(KeelsonClient client, String name) {
    this.client = client;
    this.active = Bytes.of(name + "/active");
    this.draft = Bytes.of(name + "/draft");
    this.buffers = Bytes.of(name + "/buffer/");
  }

  /**
   * A published configuration.
   *
   * @param revision the revision of the publication, which increases with each publication, unless
   *     the store is restored
   * @param entries the settings, by name
   */
  public record Published(long revision, Map<String, Bytes> entries) {
    /** Creates an instance with an immutable copy of the entries. */
    public Published {
      entries = Map.copyOf(entries);
    }
  }

  /**
   * Returns the most recently published configuration, or an empty optional if there is none. The
   * call timeout applies to each request.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt
   */
  public Optional<Published> current() {
    while (true) {
      GetResult pointer = client.kv().run(Get.key(active));
      if (pointer.first().isEmpty()) {
        return Optional.empty();
      }
      KeyValue slot = pointer.first().get();
      try {
        return Optional.of(read(slot, pointer.revision()));
      } catch (CompactedException e) {
        LOG.log(
            Level.DEBUG,
            "reading the configuration again: its revision was compacted during the read");
      }
    }
  }

  /**
   * Atomically replaces the whole configuration with the given entries. The call timeout applies to
   * each request.
   *
   * @throws OwnershipLostException if a concurrent publisher overtakes this one
   * @throws dev.keelson.client.KeelsonException on a timeout or an interrupt. The configuration is
   *     published completely or not at all, and the inactive buffer may keep a partial copy
   */
  public void publish(Map<String, Bytes> entries) {
    Optional<KeyValue> before = client.kv().get(active);
    String slot = before.map(KeyValue::text).filter("0"::equals).isPresent() ? "1" : "0";
    Bytes buffer = buffers.plus(slot + "/");
    Bytes mine = Bytes.of(UUID.randomUUID().toString());
    Condition notPublished =
        Condition.on(active).modRevisionIs(before.map(KeyValue::modRevision).orElse(0L));
    Condition stillMine = Condition.on(draft).valueIs(mine);

    step(Txn.when(notPublished).then(Put.of(draft, mine)));
    step(Txn.when(notPublished, stillMine).then(Delete.range(KeyRange.prefix(buffer))));
    List<Op<?>> batch = new ArrayList<>();
    long bytes = 0;
    for (var entry : entries.entrySet()) {
      Bytes key = buffer.plus(entry.getKey());
      long size = (long) key.size() + entry.getValue().size();
      if (batch.size() == KEYS_AT_ONCE || (bytes > 0 && bytes + size > BYTES_AT_ONCE)) {
        step(Txn.when(notPublished, stillMine).then(batch.toArray(Op[]::new)));
        batch.clear();
        bytes = 0;
      }
      batch.add(Put.of(key, entry.getValue()));
      bytes += size;
    }
    batch.add(Put.of(active, Bytes.of(slot)));
    batch.add(Delete.key(draft));
    step(Txn.when(notPublished, stillMine).then(batch.toArray(Op[]::new)));
  }

  /**
   * Subscribes to the configuration. The consumer receives the current configuration, if any,
   * before this method returns. It then receives new configurations one at a time on the client's
   * executor. If configurations are published in quick succession, some may be skipped.
   *
   * <p>After the initial reads, this method reads the configuration once more, and waits through an
   * outage without a timeout. An interrupt skips that read and leaves the interrupt status set.
   *
   * @throws dev.keelson.client.UnavailableException on a timeout or an interrupt during the initial
   *     reads, in which case there is no subscription
   */
  public Watcher follow(Consumer<Published> follower) {
    var following = new Following(follower);
    following.deliver(current());
    Cache<Bytes> pointer =
        Cache.of(client, KeyRange.single(active), Codec.BYTES).listener(following).start();
    return () -> {
      following.closed = true;
      pointer.close();
    };
  }

  /** Reads the configuration whenever another one is published. */
  private final class Following implements CacheListener<Bytes> {
    private final Consumer<Published> follower;
    private volatile Optional<Published> delivered = Optional.empty();
    private volatile boolean closed;

    Following(Consumer<Published> follower) {
      this.follower = requireNonNull(follower, "follower");
    }

    /** Also called after a restore, which may change the entries but not the pointer. */
    @Override
    public void complete(long revision) {
      Coordination.Step<Optional<Published>> read =
          attempt -> Optional.of(closed ? Optional.empty() : current());
      try {
        client
            .coordination()
            .await(active.toString(), Deadline.never(), read)
            .ifPresent(this::deliver);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private void deliver(Optional<Published> published) {
      if (published.isPresent() && !published.equals(delivered)) {
        delivered = published;
        follower.accept(published.get());
      }
    }
  }

  private void step(Txn transaction) {
    if (!client.kv().run(transaction).succeeded()) {
      throw new OwnershipLostException(
          "failed to publish the configuration: conflict with a concurrent publisher");
    }
  }

  private Published read(KeyValue slot, long revision) {
    Bytes buffer = buffers.plus(slot.text() + "/");
    var entries = new TreeMap<String, Bytes>();
    try (var all = client.kv().stream(Get.range(KeyRange.prefix(buffer)).atRevision(revision))) {
      all.forEach(kv -> entries.put(kv.key().from(buffer.size()).utf8(), kv.value()));
    }
    return new Published(slot.modRevision(), entries);
  }
}
