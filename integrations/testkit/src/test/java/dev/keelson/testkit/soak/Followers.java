package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Changes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.WatchListener;
import dev.keelson.client.WatchSpec;
import dev.keelson.client.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Watch listeners, which must get every revision once, whether they are quick or slow. */
final class Followers implements Load {
  private static final Duration LONG = Duration.ofMinutes(3);
  private static final long SMALL_BUFFER_BYTES = 4_000;
  private static final long SLOWNESS_NANOS = 1_000_000;

  private final List<Follower> followers = new ArrayList<>();
  private final List<Watcher> watchers = new ArrayList<>();

  /**
   * Starts two listeners for each client, one of them slow.
   *
   * @param from the last revision before their first event
   */
  Followers(List<KeelsonClient> clients, long from) {
    var all = WatchSpec.of(KeyRange.all()).fromRevision(from + 1);
    for (var client : clients) {
      follow(client, all, new Follower("quick", 0));
      follow(client, all.bufferBytes(SMALL_BUFFER_BYTES), new Follower("slow", SLOWNESS_NANOS));
    }
  }

  private void follow(KeelsonClient client, WatchSpec spec, Follower follower) {
    followers.add(follower);
    watchers.add(client.watches().listen(spec, follower));
  }

  @Override
  public List<Step> steps() {
    return List.of();
  }

  @Override
  public void judge(Past past) {
    for (Follower follower : followers) {
      await(follower.kind + " listener").atMost(LONG).until(() -> follower.last() >= past.to());
      assertThat(follower.failures()).isEmpty();
      List<Changes> told = follower.take();
      assertThat(told.stream().map(Changes::revision))
          .as("revisions told to a %s listener", follower.kind)
          .containsExactlyElementsOf(past.all().stream().map(Changes::revision).toList());
      assertThat(texts(told)).isEqualTo(texts(past.all()));
    }
  }

  private static List<String> texts(List<Changes> all) {
    return Stream.of(all).flatMap(List::stream).map(Changes::toString).toList();
  }

  @Override
  public void close() {
    watchers.forEach(Watcher::close);
  }

  @Override
  public String toString() {
    return "followers";
  }

  /** Collects its events until they are taken. */
  private static final class Follower implements WatchListener {
    private final String kind;
    private final long slownessNanos;
    private final List<Changes> told = new ArrayList<>();
    private final List<RuntimeException> failures = new ArrayList<>();

    Follower(String kind, long slownessNanos) {
      this.kind = kind;
      this.slownessNanos = slownessNanos;
    }

    @Override
    public void changed(Changes changes) {
      if (slownessNanos > 0) {
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(slownessNanos));
      }
      synchronized (this) {
        told.add(changes);
      }
    }

    @Override
    public synchronized void failed(RuntimeException failure) {
      failures.add(failure);
    }

    synchronized long last() {
      return told.isEmpty() ? 0 : told.getLast().revision();
    }

    synchronized List<RuntimeException> failures() {
      return List.copyOf(failures);
    }

    synchronized List<Changes> take() {
      var taken = List.copyOf(told);
      told.clear();
      return taken;
    }
  }
}
