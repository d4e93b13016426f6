package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.recipe.AtomicCounter;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A number that all clients increment. */
final class Counters implements Load {
  private static final String NAME = "counter";

  private final List<AtomicCounter> counters;
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong unknown = new AtomicLong();
  private long before;

  Counters(List<KeelsonClient> clients) {
    counters = clients.stream().map(client -> new AtomicCounter(client, NAME)).toList();
  }

  @Override
  public List<Step> steps() {
    return counters.stream().<Step>map(counter -> () -> count(counter)).toList();
  }

  private void count(AtomicCounter counter) {
    try {
      long _ = counter.add(1);
      done.incrementAndGet();
    } catch (IndefiniteException e) {
      unknown.incrementAndGet();
      throw e;
    }
  }

  @Override
  public void judge(Past past) {
    long now = counters.getFirst().get();
    assertThat(past.of(NAME).count()).as("each addition changed it").isEqualTo(now - before);
    assertThat(now - before).isBetween(done.get(), done.get() + unknown.get());
    before = now;
    done.set(0);
    unknown.set(0);
  }

  @Override
  public String toString() {
    return NAME;
  }
}
