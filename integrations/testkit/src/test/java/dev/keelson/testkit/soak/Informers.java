package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.cache.CacheListener;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** Keys that several clients change, and caches that must end with the same content. */
final class Informers implements Load {
  private static final String PREFIX = "data/";
  private static final int KEYS = 60;
  private static final Duration LONG = Duration.ofMinutes(2);

  private final Ledger ledger = new Ledger();
  private final List<Informer> informers;

  /** A cache, and a copy of it built from its listener's events. */
  private record Informer(KeelsonClient client, Cache<String> cache, Mirror mirror) {
    static Informer start(KeelsonClient client) {
      var mirror = new Mirror();
      var cache =
          Cache.of(client, KeyRange.prefix(PREFIX), Codec.UTF8)
              .index("kind", value -> List.of(kind(value)))
              .listener(mirror)
              .start();
      return new Informer(client, cache, mirror);
    }
  }

  Informers(List<KeelsonClient> clients) {
    informers = clients.stream().map(Informer::start).toList();
  }

  @Override
  public List<Step> steps() {
    return informers.stream().<Step>map(informer -> () -> change(informer.client())).toList();
  }

  private void change(KeelsonClient client) {
    String mark = ledger.mark();
    String key = anyKey();
    switch (ThreadLocalRandom.current().nextInt(4)) {
      case 0 -> client.kv().delete(key);
      case 1 -> {
        var both = Txn.of(Put.of(key, "txn " + mark), Delete.key(anyKey() + "/none"));
        ledger.record(mark, () -> client.kv().run(both));
      }
      default -> ledger.record(mark, () -> client.kv().put(key, "put " + mark));
    }
  }

  private static String anyKey() {
    return PREFIX + ThreadLocalRandom.current().nextInt(KEYS);
  }

  private static String kind(String value) {
    return value.split(" ", -1)[0];
  }

  @Override
  public void judge(Past past) {
    ledger.judge(
        past.of(PREFIX)
            .flatMap(change -> change.current().stream())
            .map(kv -> kv.text().split(" ", -1)[1])
            .toList());
    for (Informer informer : informers) {
      Map<Bytes, String> stored =
          informer.client().kv().run(Get.prefix(PREFIX)).keyValues().stream()
              .collect(Collectors.toMap(KeyValue::key, KeyValue::text));
      await()
          .atMost(LONG)
          .untilAsserted(
              () -> {
                assertThat(informer.cache().snapshot()).isEqualTo(new TreeMap<>(stored));
                assertThat(informer.mirror().seen).isEqualTo(new TreeMap<>(stored));
                assertThat(informer.cache().isFollowing()).isTrue();
              });
      assertThat(informer.mirror().contradictions).isEmpty();
      for (String kind : List.of("put", "txn")) {
        assertThat(informer.cache().lookup("kind", kind))
            .containsExactlyInAnyOrderElementsOf(
                stored.values().stream().filter(value -> kind(value).equals(kind)).toList());
      }
    }
  }

  @Override
  public void close() {
    informers.forEach(informer -> informer.cache().close());
  }

  @Override
  public String toString() {
    return "informers";
  }

  /** Applies each event, and notes those that contradict the ones before. */
  private static final class Mirror implements CacheListener<String> {
    private final Map<Bytes, String> seen = new ConcurrentSkipListMap<>();
    private final Map<Bytes, String> contradictions = new ConcurrentSkipListMap<>();

    @Override
    public void added(KeyValue key, String value) {
      expect(key.key(), seen.put(key.key(), value) == null, "added twice");
    }

    @Override
    public void changed(KeyValue key, String before, String value) {
      expect(key.key(), before.equals(seen.put(key.key(), value)), "changed from something else");
    }

    @Override
    public void removed(KeyValue last, String before, long revision) {
      expect(last.key(), before.equals(seen.remove(last.key())), "removed, and was not there");
    }

    @Override
    public void failed(RuntimeException failure) {
      contradictions.put(Bytes.EMPTY, "failed: " + failure);
    }

    private void expect(Bytes key, boolean holds, String otherwise) {
      if (!holds) {
        contradictions.put(key, otherwise);
      }
    }
  }
}
