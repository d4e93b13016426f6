package dev.keelson.client.controller;

import dev.keelson.client.Bytes;
import dev.keelson.client.KeyValue;
import dev.keelson.client.cache.CacheListener;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The keys under one watched prefix. It reports changes only after their whole revision can be
 * read, so that the reconciler that they trigger sees them. Thread-safe.
 */
final class Source implements CacheListener<Bytes> {
  private final Bytes prefix;
  private final Consumer<List<KeyValue>> onChange;
  private final Consumer<RuntimeException> onFailure;
  private final NavigableMap<Bytes, KeyValue> keys = new TreeMap<>();

  /** Confined to the cache's listener calls. An empty value is a deletion. */
  private final Map<Bytes, Optional<KeyValue>> pending = new LinkedHashMap<>();

  /**
   * @param onChange receives the old and the new version of each changed key
   */
  Source(Bytes prefix, Consumer<List<KeyValue>> onChange, Consumer<RuntimeException> onFailure) {
    this.prefix = prefix;
    this.onChange = onChange;
    this.onFailure = onFailure;
  }

  Bytes prefix() {
    return prefix;
  }

  synchronized Optional<KeyValue> get(Bytes key) {
    return Optional.ofNullable(keys.get(key));
  }

  synchronized List<KeyValue> list(Bytes under) {
    var found = new ArrayList<KeyValue>();
    for (KeyValue next : keys.tailMap(under).values()) {
      if (!next.key().startsWith(under)) {
        break;
      }
      found.add(next);
    }
    return found;
  }

  @Override
  public void added(KeyValue key, Bytes value) {
    pending.put(key.key(), Optional.of(key));
  }

  @Override
  public void changed(KeyValue key, Bytes before, Bytes value) {
    added(key, value);
  }

  @Override
  public void removed(KeyValue last, Bytes before, long revision) {
    pending.put(last.key(), Optional.empty());
  }

  @Override
  public void complete(long revision) {
    var touched = new ArrayList<KeyValue>();
    synchronized (this) {
      pending.forEach(
          (key, now) -> {
            KeyValue before = now.isPresent() ? keys.put(key, now.get()) : keys.remove(key);
            Optional.ofNullable(before).ifPresent(touched::add);
            now.ifPresent(touched::add);
          });
    }
    pending.clear();
    if (!touched.isEmpty()) {
      onChange.accept(touched);
    }
  }

  @Override
  public void failed(RuntimeException failure) {
    onFailure.accept(failure);
  }
}
