package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Bytes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Watcher;
import dev.keelson.client.recipe.DoubleBufferedConfiguration;
import dev.keelson.client.recipe.DoubleBufferedConfiguration.Published;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Configurations that two clients publish; no watcher may see one in part. */
final class Configurations implements Load {
  private static final int ENTRIES = 20;

  private final List<DoubleBufferedConfiguration> all;
  private final AtomicLong next = new AtomicLong();
  private final ConcurrentLinkedQueue<Published> told = new ConcurrentLinkedQueue<>();
  private final Watcher watcher;

  Configurations(List<KeelsonClient> clients) {
    all = clients.stream().map(client -> new DoubleBufferedConfiguration(client, "conf")).toList();
    all.getFirst().publish(entries());
    watcher = all.getFirst().follow(told::add);
  }

  @Override
  public List<Step> steps() {
    return all.stream().skip(1).<Step>map(one -> () -> one.publish(entries())).toList();
  }

  private Map<String, Bytes> entries() {
    Bytes value = Bytes.of(Long.toString(next.incrementAndGet()));
    var entries = new TreeMap<String, Bytes>();
    for (int i = 0; i < ENTRIES; i++) {
      entries.put("entry" + i, value);
    }
    return entries;
  }

  @Override
  public void judge(Past past) {
    Published current = all.getLast().current().orElseThrow();
    await("last configuration")
        .atMost(Duration.ofMinutes(2))
        .until(() -> told.stream().anyMatch(current::equals));
    var seen = new ArrayList<Published>(told);
    assertThat(seen.stream().map(Published::revision)).isSorted().doesNotHaveDuplicates();
    for (Published one : seen) {
      assertThat(one.entries()).hasSize(ENTRIES);
      assertThat(new HashSet<>(one.entries().values())).as("one publication's").hasSize(1);
    }
    told.removeIf(one -> !one.equals(current));
  }

  @Override
  public void close() {
    watcher.close();
  }

  @Override
  public String toString() {
    return "configuration";
  }
}
