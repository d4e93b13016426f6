package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.Change;
import dev.keelson.client.Codec;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.recipe.DistributedQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Queues whose elements several clients add and take: each is taken once and in order. */
final class Queues implements Load {
  private static final String NAME = "queue";
  private static final Duration PATIENCE = Duration.ofMillis(200);

  private final Ledger added = new Ledger();
  private final ConcurrentLinkedQueue<String> taken = new ConcurrentLinkedQueue<>();
  private final AtomicLong unknown = new AtomicLong();
  private final List<Step> steps = new ArrayList<>();
  private final TreeMap<Long, String> left = new TreeMap<>();

  Queues(List<KeelsonClient> clients) {
    for (KeelsonClient client : clients) {
      var queue = new DistributedQueue<>(client, NAME, Codec.UTF8);
      steps.add(
          () -> {
            String mark = added.mark();
            added.record(mark, () -> queue.add(mark));
          });
      steps.add(() -> take(queue));
    }
  }

  private void take(DistributedQueue<String> queue) throws InterruptedException {
    try {
      queue.take(PATIENCE).ifPresent(taken::add);
    } catch (IndefiniteException e) {
      unknown.incrementAndGet();
      throw e;
    }
  }

  @Override
  public List<Step> steps() {
    return steps;
  }

  @Override
  public void judge(Past past) {
    var gone = new ArrayList<String>();
    var came = new ArrayList<String>();
    for (Change change : past.of(NAME + "/").toList()) {
      if (change.isPut()) {
        var element = change.current().orElseThrow();
        came.add(element.text());
        left.put(element.createRevision(), element.key().utf8() + " " + element.text());
      } else {
        var first = left.pollFirstEntry().getValue().split(" ", -1);
        assertThat(change.key().utf8()).as("the first of the queue").isEqualTo(first[0]);
        gone.add(first[1]);
      }
    }
    added.judge(came);
    assertThat(taken).as("taken, each by one").doesNotHaveDuplicates();
    gone.removeAll(List.copyOf(taken));
    assertThat(gone).as("taken for nobody").hasSizeLessThanOrEqualTo(unknown.intValue());
    taken.clear();
    unknown.set(0);
  }

  @Override
  public String toString() {
    return NAME;
  }
}
