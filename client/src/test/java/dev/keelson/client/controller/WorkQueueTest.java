package dev.keelson.client.controller;

import static java.time.Duration.ofNanos;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class WorkQueueTest {
  private static final long FIRST = 10;
  private static final long MAX = 70;

  /** The queue's contract, as a list that is searched. */
  private static final class Model {
    record Wait(String key, long due) {}

    final List<Wait> waits = new ArrayList<>();
    final List<String> running = new ArrayList<>();
    final Set<String> changed = new HashSet<>();
    final Map<String, Integer> failures = new HashMap<>();
    long now;

    void add(String key) {
      if (running.contains(key)) {
        changed.add(key);
        return;
      }
      waits.removeIf(wait -> wait.key.equals(key) && wait.due > now);
      if (waits.stream().noneMatch(wait -> wait.key.equals(key))) {
        waits.add(new Wait(key, now));
      }
    }

    Optional<String> poll() {
      var next = waits.stream().filter(w -> w.due <= now).min(Comparator.comparingLong(Wait::due));
      next.ifPresent(waits::remove);
      next.ifPresent(wait -> running.add(wait.key));
      return next.map(Wait::key);
    }

    void succeeded(String key, Optional<Long> delay) {
      failures.remove(key);
      finish(key, delay);
    }

    void failed(String key) {
      int count = failures.merge(key, 1, Integer::sum);
      finish(key, Optional.of((long) Math.min(MAX, FIRST * Math.pow(2, count - 1))));
    }

    private void finish(String key, Optional<Long> delay) {
      running.remove(key);
      (changed.remove(key) ? Optional.of(0L) : delay)
          .ifPresent(nanos -> waits.add(new Wait(key, now + nanos)));
    }
  }

  @Test
  void matchesTheModelUnderRandomOperations() {
    for (long seed : Seeds.of(WorkQueueTest.class, 50).toArray()) {
      compare(seed);
    }
  }

  private static void compare(long seed) {
    var random = new Random(seed);
    var model = new Model();
    long origin = seed % 2 == 0 ? Long.MAX_VALUE - 500 : random.nextLong(); // the clock may wrap
    var queue = new WorkQueue(() -> origin + model.now, ofNanos(FIRST), ofNanos(MAX));
    int keys = 1 + random.nextInt(8);
    for (int step = 0; step < 1_000; step++) {
      String where = "seed " + seed + ", step " + step;
      int choice = random.nextInt(10);
      if (choice == 0) {
        String key = "k" + random.nextInt(keys);
        queue.add(key);
        model.add(key);
      } else if (choice <= 3) {
        model.now += random.nextInt(25);
      } else if (choice <= 6 || model.running.isEmpty()) {
        assertThat(queue.poll()).as(where).isEqualTo(model.poll());
      } else {
        finish(queue, model, random);
      }
      assertThat(queue.size()).as(where).isEqualTo(model.waits.size() + model.running.size());
    }
  }

  private static void finish(WorkQueue queue, Model model, Random random) {
    String key = model.running.get(random.nextInt(model.running.size()));
    switch (random.nextInt(6)) {
      case 0 -> {
        queue.succeeded(key, Result.done());
        model.succeeded(key, Optional.empty());
      }
      case 1 -> {
        long delay = random.nextInt(60) - 10L;
        queue.succeeded(key, Result.againIn(ofNanos(delay)));
        model.succeeded(key, Optional.of(Math.max(0, delay)));
      }
      default -> {
        queue.failed(key);
        model.failed(key);
      }
    }
  }

  @Test
  void endlessDelaysDoNotOverflow() {
    var clock = new AtomicLong();
    Duration forever = ChronoUnit.FOREVER.getDuration();
    var queue = new WorkQueue(clock::incrementAndGet, forever, forever);
    for (int round = 0; round < 4; round++) {
      queue.add("a");
      queue.failed(queue.poll().orElseThrow());
      assertThat(queue.poll()).isEmpty();
    }
    queue.add("a");
    queue.succeeded(queue.poll().orElseThrow(), Result.againIn(forever));
    assertThat(queue.poll()).isEmpty();
  }
}
