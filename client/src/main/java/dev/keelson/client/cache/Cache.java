package dev.keelson.client.cache;

import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.client.Bytes;
import dev.keelson.client.Change;
import dev.keelson.client.Changes;
import dev.keelson.client.ClientClosedException;
import dev.keelson.client.Codec;
import dev.keelson.client.CompactedException;
import dev.keelson.client.Deadline;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OverloadedException;
import dev.keelson.client.Position;
import dev.keelson.client.UnavailableException;
import dev.keelson.client.Versioned;
import dev.keelson.client.WatchListener;
import dev.keelson.client.WatchSpec;
import dev.keelson.client.Watcher;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of a key range that is kept up to date. The cache lists the keys once and then
 * watches them. This class is thread-safe.
 *
 * <p>The cache always shows the range at a single revision. That revision never decreases, unless
 * the store is restored from a backup. After a restore, a compaction of history that the cache
 * needs, or a period without permission, the cache lists the range again and reports the
 * differences, including deletions, to its listeners.
 *
 * @param <V> the type of the values
 */
public final class Cache<V> implements AutoCloseable {
  private static final Logger LOG = EscapingLogger.of(Cache.class);
  private static final long MAX_PAUSE_SECONDS = 8;

  private final KeelsonClient client;
  private final KeyRange range;
  private final Codec<V> codec;
  private final Map<String, CacheIndex<V>> indexes;
  private final List<CacheListener<V>> listeners;

  /** Guards the entries, the indexes and the revision, so that readers see whole revisions. */
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

  private final Set<Semaphore> waiters = ConcurrentHashMap.newKeySet();
  private final NavigableMap<Bytes, Entry<V>> entries = new TreeMap<>();
  private long revision;
  private @Nullable RuntimeException failure;
  private @Nullable Watcher watcher;
  private boolean closed;
  private volatile boolean reloading;

  // Only one callback at a time uses these.
  private volatile long pauseSeconds;
  private volatile long followedAt;

  /** A key with its decoded value. */
  record Entry<V>(KeyValue key, V value) {}

  Cache(CacheBuilder<V> builder) {
    this.client = builder.client;
    this.range = builder.range;
    this.codec = builder.codec;
    this.listeners = List.copyOf(builder.listeners);
    this.indexes = new HashMap<>();
    builder.indexes.forEach((name, terms) -> indexes.put(name, new CacheIndex<>(terms)));
  }

  /** Returns a builder for a cache of the given range. */
  public static <V> CacheBuilder<V> of(KeelsonClient client, KeyRange range, Codec<V> codec) {
    return new CacheBuilder<>(client, range, codec);
  }

  void start() {
    follow(list());
  }

  /** Returns the cached value of a key, or an empty optional if the key is absent. */
  public Optional<V> get(Bytes key) {
    return read(() -> Optional.ofNullable(entries.get(key)).map(Entry::value));
  }

  /** As {@link #get(Bytes)}, with a UTF-8 key. */
  public Optional<V> get(String key) {
    return get(Bytes.of(key));
  }

  /** Returns the cached value with its revision, so that you can replace it conditionally. */
  public Optional<Versioned<V>> getVersioned(Bytes key) {
    return read(
        () ->
            Optional.ofNullable(entries.get(key))
                .map(entry -> new Versioned<>(entry.key(), entry.value())));
  }

  /** As {@link #getVersioned(Bytes)}, with a UTF-8 key. */
  public Optional<Versioned<V>> getVersioned(String key) {
    return getVersioned(Bytes.of(key));
  }

  /** Returns a copy of all entries at one revision, in key order. */
  public NavigableMap<Bytes, V> snapshot() {
    return read(
        () -> {
          var copy = new TreeMap<Bytes, V>();
          entries.forEach((key, entry) -> copy.put(key, entry.value()));
          return copy;
        });
  }

  /**
   * Returns the values that an index maps to the given term, in key order.
   *
   * @param index the name passed to {@link CacheBuilder#index}
   * @throws IllegalArgumentException if there is no index with that name
   */
  public List<V> lookup(String index, String term) {
    CacheIndex<V> known = indexes.get(index);
    if (known == null) {
      throw new IllegalArgumentException("unknown cache index: " + index);
    }
    return read(() -> known.lookup(term).stream().map(key -> valueOf(key)).toList());
  }

  /** Returns the number of cached keys. */
  public int size() {
    return read(entries::size);
  }

  /** Returns the revision up to which the cache contains all changes to its range. */
  public long revision() {
    return read(() -> revision);
  }

  /**
   * Returns whether the cache receives updates. It does not during an outage, after which it
   * catches up, and after it has failed or was closed.
   */
  public boolean isFollowing() {
    return isOpen() && read(() -> !reloading && (watcher == null || !watcher.isInOutage()));
  }

  private boolean isOpen() {
    return read(() -> failure == null && !closed);
  }

  /**
   * Waits until the cache has reached the given revision, typically that of a write that the caller
   * has just made to the range. The cache may never reach a revision that did not modify the range.
   *
   * @return {@code false} if the timeout expires or the cache or its client is closed first
   * @throws InterruptedException if the thread is interrupted while it waits, which does not affect
   *     the cache
   */
  public boolean awaitRevision(long wanted, Duration limit) throws InterruptedException {
    var deadline = Deadline.in(limit);
    var moved = new Semaphore(0);
    waiters.add(moved);
    try {
      while (read(() -> revision < wanted && !closed) && !deadline.isOver()) {
        boolean unused = client.coordination().acquire(moved, deadline);
      }
      return revision() >= wanted;
    } catch (ClientClosedException e) {
      return revision() >= wanted;
    } finally {
      waiters.remove(moved);
    }
  }

  private V valueOf(Bytes key) {
    Entry<V> entry = entries.get(key);
    if (entry == null) {
      throw new IllegalStateException(
          "inconsistent cache: key " + key + " is indexed but has no entry");
    }
    return entry.value();
  }

  private <R> R read(Supplier<R> reading) {
    lock.readLock().lock();
    try {
      return reading.get();
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Lists the range and adopts the differences; returns the position of the list. */
  private Position list() {
    while (true) {
      Position position = client.watches().position(range);
      long at = position.revision();
      var found = new ArrayList<KeyValue>();
      try (var all = client.kv().stream(Get.range(range).atRevision(at))) {
        all.forEach(found::add);
      } catch (CompactedException e) {
        continue; // listing took longer than history is kept
      }
      replaceBy(found, at);
      return position;
    }
  }

  private void follow(Position from) {
    var listener =
        new WatchListener() {
          @Override
          public void changed(Changes changes) {
            apply(changes);
          }

          @Override
          public void failed(RuntimeException cause) {
            lost(cause);
          }
        };
    lock.writeLock().lock();
    try {
      // Under the lock: a watch that ends at once is replaced by another, which must be kept.
      if (!closed) {
        reloading = false;
        followedAt = System.nanoTime();
        watcher = client.watches().listen(WatchSpec.of(range).after(from), listener);
      }
    } finally {
      lock.writeLock().unlock();
    }
  }

  private void lost(RuntimeException cause) {
    reloading = true;
    if (System.nanoTime() - followedAt > TimeUnit.SECONDS.toNanos(MAX_PAUSE_SECONDS)) {
      pauseSeconds = 0; // otherwise, the last reload has not solved the problem
    }
    if (cause instanceof CompactedException) {
      LOG.log(Level.INFO, "reloading cache of {0}: {1}", range.key(), cause.getMessage());
      reload();
    } else {
      retryOrFail(cause);
    }
  }

  private void reload() {
    try {
      if (isOpen()) {
        follow(list());
      }
    } catch (RuntimeException e) {
      retryOrFail(e);
    }
  }

  private void retryOrFail(RuntimeException cause) {
    if (!(cause instanceof KeelsonException) || cause instanceof ClientClosedException) {
      fail(cause);
      return;
    }
    if (pauseSeconds == 0) {
      LOG.log(
          Level.WARNING,
          "failed to update cache of {0}, retrying: {1}",
          range.key(),
          cause.getMessage());
      if (!(cause instanceof UnavailableException || cause instanceof OverloadedException)) {
        notifyListeners(List.of(listener -> listener.failed(cause)));
      }
    }
    long pause = Math.min(Math.max(1, 2 * pauseSeconds), MAX_PAUSE_SECONDS);
    pauseSeconds = pause;
    client.coordination().schedule(Duration.ofSeconds(pause), this::reload);
  }

  private void fail(RuntimeException cause) {
    lock.writeLock().lock();
    try {
      failure = cause;
      if (closed) {
        return;
      }
    } finally {
      lock.writeLock().unlock();
    }
    if (!(cause instanceof ClientClosedException)) {
      LOG.log(Level.WARNING, "cache of " + range.key() + " failed and is no longer updated", cause);
    }
    notifyListeners(List.of(listener -> listener.failed(cause)));
  }

  private void apply(Changes changes) {
    var news = new ArrayList<News<V>>();
    lock.writeLock().lock();
    try {
      for (Change change : changes.changes()) {
        Optional<KeyValue> current = change.current();
        if (current.isPresent()) {
          put(current.get(), news);
        } else {
          remove(change.key(), change.revision(), news);
        }
      }
      revision = changes.revision();
      waiters.forEach(Semaphore::release);
    } finally {
      lock.writeLock().unlock();
    }
    news.add(listener -> listener.complete(changes.revision()));
    notifyListeners(news);
  }

  private void replaceBy(List<KeyValue> found, long at) {
    var news = new ArrayList<News<V>>();
    lock.writeLock().lock();
    try {
      Set<Bytes> gone = new HashSet<>(entries.keySet());
      found.forEach(kv -> gone.remove(kv.key()));
      gone.stream().sorted().forEach(key -> remove(key, at, news));
      for (KeyValue kv : found) {
        Entry<V> known = entries.get(kv.key());
        if (known == null || !known.key().equals(kv)) {
          put(kv, news);
        }
      }
      revision = at;
      waiters.forEach(Semaphore::release);
    } finally {
      lock.writeLock().unlock();
    }
    news.add(listener -> listener.complete(at));
    notifyListeners(news);
  }

  private void put(KeyValue kv, List<News<V>> news) {
    V value;
    try {
      value = codec.decode(kv.value());
    } catch (RuntimeException e) {
      remove(kv.key(), kv.modRevision(), news);
      LOG.log(Level.WARNING, "failed to decode {0}: {1}", kv.key(), e.getClass().getName());
      news.add(listener -> listener.unreadable(kv, e));
      return;
    }
    Entry<V> before = entries.put(kv.key(), new Entry<>(kv, value));
    if (before == null) {
      indexes.values().forEach(index -> index.add(kv.key(), value));
      news.add(listener -> listener.added(kv, value));
    } else {
      indexes.values().forEach(index -> index.remove(kv.key(), before.value()));
      indexes.values().forEach(index -> index.add(kv.key(), value));
      news.add(listener -> listener.changed(kv, before.value(), value));
    }
  }

  private void remove(Bytes key, long at, List<News<V>> news) {
    Entry<V> before = entries.remove(key);
    if (before != null) {
      indexes.values().forEach(index -> index.remove(key, before.value()));
      news.add(listener -> listener.removed(before.key(), before.value(), at));
    }
  }

  /** Calls the listeners. A listener that throws does not stop the others or the cache. */
  private void notifyListeners(List<News<V>> news) {
    for (News<V> one : news) {
      for (CacheListener<V> listener : listeners) {
        try {
          one.deliver(listener);
        } catch (RuntimeException e) {
          LOG.log(Level.WARNING, "cache listener threw an exception", e);
        }
      }
    }
  }

  /**
   * Stops updating the cache. Its current contents remain readable. Does not wait for the cluster.
   */
  @Override
  public void close() {
    Watcher open;
    lock.writeLock().lock();
    try {
      closed = true;
      open = watcher;
      waiters.forEach(Semaphore::release);
    } finally {
      lock.writeLock().unlock();
    }
    if (open != null) {
      open.close();
    }
  }

  /** One call of a listener. */
  private interface News<V> {
    void deliver(CacheListener<V> listener);
  }
}
