package dev.keelson.client;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches. */
@SuppressWarnings("try") // resources that are only held open
abstract class WatchContract extends Contract {

  private Collected watch(WatchSpec spec) {
    var collected = Collected.all();
    client.watches().publisher(spec).subscribe(collected);
    return collected;
  }

  private static void awaitLines(Collected collected, String... lines) {
    await()
        .atMost(ofSeconds(60))
        .untilAsserted(() -> assertThat(collected.lines()).containsExactly(lines));
  }

  @Test
  void anInvalidRequestFailsAWatchThatHasBufferedChanges() {
    long revision = client.kv().put("buffered", "1");
    var collected = new Collected(0);
    var witness = Collected.all();
    for (var subscriber : List.of(collected, witness)) {
      client
          .watches()
          .publisher(WatchSpec.key("buffered").fromRevision(revision))
          .subscribe(subscriber);
    }
    await().atMost(ofSeconds(60)).until(() -> !witness.told().isEmpty());

    collected.request(-1);

    await()
        .atMost(ofSeconds(60))
        .until(() -> collected.failure() instanceof IllegalArgumentException);
    assertThat(collected.told()).isEmpty();
  }

  @Test
  void putsAndDeletesAreToldInOrder() {
    long start = client.kv().put("a", "0");
    Collected collected = watch(WatchSpec.key("a").fromRevision(start + 1));

    client.kv().put("a", "1");
    client.kv().put("b", "not watched");
    client.kv().delete("a");
    client.kv().put("a", "2");

    awaitLines(collected, "a=1", "-a", "a=2");
    assertThat(collected.revisions()).isSorted();
  }

  @Test
  void aWatchFromNowTellsWhatIsPutAfterItWasAskedForAndNothingElse() {
    client.kv().put("a", "before");
    Collected collected = watch(WatchSpec.prefix("a"));
    // The watch begins at some moment after the request: when this event has arrived.
    await()
        .atMost(ofSeconds(60))
        .untilAsserted(
            () -> {
              client.kv().put("a", "after");
              assertThat(collected.lines()).isNotEmpty();
            });

    assertThat(collected.lines()).containsOnly("a=after");
  }

  @Test
  void thePastIsToldFirst() {
    long first = client.kv().put("p/a", "1");
    client.kv().put("p/a", "2");
    client.kv().delete("p/a");
    Collected collected = watch(WatchSpec.prefix("p/").fromRevision(first));
    client.kv().put("p/b", "3");

    awaitLines(collected, "p/a=1", "p/a=2", "-p/a", "p/b=3");
  }

  @Test
  @Tag("W12")
  void whatIsDoneAtOneRevisionIsToldAsOne() {
    long before = client.kv().put("x", "0");
    Collected collected = watch(WatchSpec.prefix("p/").fromRevision(before + 1));

    TxnResult done =
        client.kv().run(Txn.of(Put.of("p/a", "1"), Put.of("other", "2"), Put.of("p/b", "3")));

    awaitLines(collected, "p/a=1", "p/b=3");
    assertThat(collected.revisions()).containsExactly(done.revision());
  }

  @Test
  void filtersAndPreviousValuesAreThoseThatWereAskedFor() {
    long before = client.kv().put("a", "0");
    Collected noPuts = watch(WatchSpec.key("a").fromRevision(before + 1).withoutPuts());
    Collected noDeletes =
        watch(WatchSpec.key("a").fromRevision(before + 1).withoutDeletes().withPrevious());

    client.kv().put("a", "1");
    client.kv().delete("a");

    awaitLines(noPuts, "-a");
    awaitLines(noDeletes, "a=1");
    Change put = noDeletes.told().get(0).changes().get(0);
    assertThat(put.previous().orElseThrow().text()).isEqualTo("0");
    assertThat(noPuts.told().get(0).changes().get(0).previous()).isEmpty();
  }

  @Test
  void aSubscriberIsToldNoMoreThanItAskedFor() {
    long before = client.kv().put("a", "0");
    var collected = new Collected(2);
    client.watches().publisher(WatchSpec.key("a").fromRevision(before + 1)).subscribe(collected);
    Collected other = watch(WatchSpec.key("a").fromRevision(before + 1));
    for (int i = 1; i <= 5; i++) {
      client.kv().put("a", Integer.toString(i));
    }

    awaitLines(other, "a=1", "a=2", "a=3", "a=4", "a=5");
    awaitLines(collected, "a=1", "a=2");
    collected.request(1);
    awaitLines(collected, "a=1", "a=2", "a=3");
    collected.request(10);
    awaitLines(collected, "a=1", "a=2", "a=3", "a=4", "a=5");
  }

  @Test
  @Tag("WA-unique")
  @Tag("WA-reliable")
  void aSlowSubscriberHoldsLittleAndMissesNothing() {
    int count = 300;
    String large = "v".repeat(2_000);
    long before = client.kv().put("s", "0");
    var slow = new Collected(25);
    client
        .watches()
        .publisher(WatchSpec.key("s").fromRevision(before + 1).bufferBytes(20_000))
        .subscribe(slow);
    Collected fast = watch(WatchSpec.key("s").fromRevision(before + 1));

    // In parallel: one after the other takes long on a disk with slow syncs.
    IntStream.range(0, count)
        .mapToObj(i -> client.kv().async().put("s", large))
        .toList()
        .forEach(CompletableFuture::join);
    await().atMost(ofSeconds(60)).until(() -> fast.told().size() == count);
    List<Long> expected = LongStream.rangeClosed(before + 1, before + count).boxed().toList();
    assertThat(fast.revisions()).isEqualTo(expected);

    // The watch leaves the stream and returns repeatedly, as the subscriber takes changes.
    for (int wanted = 25; wanted <= count; wanted += 25) {
      int soFar = wanted;
      await().atMost(ofSeconds(60)).until(() -> slow.told().size() == soFar);
      slow.request(25);
    }
    assertThat(slow.revisions()).isEqualTo(expected);
  }

  @Test
  @Tag("W24")
  void aWatchOfCompactedHistoryEndsByItsType() {
    long first = client.kv().put("a", "1");
    long second = client.kv().put("a", "2");
    client.kv().compact(second);

    Collected collected = watch(WatchSpec.key("a").fromRevision(first));

    await().atMost(ofSeconds(60)).until(() -> collected.failure() != null);
    assertThat(collected.failure())
        .isInstanceOfSatisfying(
            CompactedException.class, e -> assertThat(e.compactedRevision()).isEqualTo(second));
    // The other watches on the stream are not disturbed.
    Collected next = watch(WatchSpec.key("a").fromRevision(second));
    awaitLines(next, "a=2");
  }

  @Test
  void aCancelledWatchIsToldNothingMore() {
    long before = client.kv().put("a", "0");
    Collected cancelled = watch(WatchSpec.key("a").fromRevision(before + 1));
    client.kv().put("a", "1");
    awaitLines(cancelled, "a=1");

    cancelled.cancel();
    Collected other = watch(WatchSpec.key("a").fromRevision(before + 1));
    client.kv().put("a", "2");

    awaitLines(other, "a=1", "a=2");
    assertThat(cancelled.lines()).containsExactly("a=1");
    assertThat(cancelled.completions()).isZero();
  }

  @Test
  void manyWatchersShareAStreamAndNoneHasAThread() {
    long before = client.kv().put("n", "0");
    Collected one = watch(WatchSpec.key("n").fromRevision(before + 1));
    client.kv().put("n", "1");
    awaitLines(one, "n=1");
    long threads = clientThreads();
    var all = new ArrayList<Collected>();
    for (int i = 0; i < 500; i++) {
      all.add(watch(WatchSpec.key("n/" + i % 50).fromRevision(before + 1)));
    }

    IntStream.range(0, 50).forEach(i -> client.kv().put("n/" + i, "x"));

    await().atMost(ofSeconds(60)).until(() -> all.stream().allMatch(c -> c.told().size() == 1));
    assertThat(clientThreads()).isBetween(1L, threads);
  }

  private static long clientThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("keelson-java-client"))
        .count();
  }

  @Test
  void aListenerMayBlockAndIsToldOneAtATime() throws Exception {
    long before = client.kv().put("a", "0");
    var gate = new CountDownLatch(1);
    var heard = new CopyOnWriteArrayList<Long>();
    Watcher watcher =
        client
            .watches()
            .listen(
                WatchSpec.key("a").fromRevision(before + 1),
                changes -> {
                  awaitGate(gate);
                  heard.add(changes.revision());
                });

    long first = client.kv().put("a", "1");
    long second = client.kv().put("a", "2");
    gate.countDown();

    await()
        .atMost(ofSeconds(60))
        .untilAsserted(() -> assertThat(heard).containsExactly(first, second));
    watcher.close();
  }

  private static void awaitGate(CountDownLatch gate) {
    try {
      gate.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aListenerThatFailsIsToldSoAndNothingElse() {
    var planted = new IllegalStateException("planted");

    assertThat(
            failureOfListener(
                () -> {
                  throw planted;
                }))
        .isSameAs(planted);
  }

  @Test
  void aListenerThatThrowsAnErrorLearnsThatItsWatchHasEnded() {
    var planted = new AssertionError("planted");

    assertThat(
            failureOfListener(
                () -> {
                  throw planted;
                }))
        .hasCause(planted);
  }

  private RuntimeException failureOfListener(Runnable onChange) {
    long before = client.kv().put("a", "0");
    var failure = new AtomicReference<RuntimeException>();
    var listener =
        new WatchListener() {
          @Override
          public void changed(Changes changes) {
            onChange.run();
          }

          @Override
          public void failed(RuntimeException cause) {
            failure.set(cause);
          }
        };
    try (Watcher unused =
        client.watches().listen(WatchSpec.key("a").fromRevision(before + 1), listener)) {
      client.kv().put("a", "1");

      return await().atMost(ofSeconds(60)).until(failure::get, cause -> cause != null);
    }
  }

  @Test
  void closingTheClientCompletesItsWatches() {
    KeelsonClient own = builder().endpoints(store().endpoints()).build();
    var collected = Collected.all();
    own.watches().publisher(WatchSpec.key("a")).subscribe(collected);

    own.close();

    await().atMost(ofSeconds(60)).until(() -> collected.completions() == 1);
    assertThat(collected.failure()).isNull();
  }

  @Test
  void largeRevisionsComeInFragmentsAndAreToldWhole() {
    String large = "v".repeat(100_000);
    for (int i = 0; i < 30; i++) {
      client.kv().put("big/%02d".formatted(i), large);
    }
    // Deleting 30 keys of 100 kB each is one revision, with 3 MB of previous values.
    long before = client.kv().put("x", "0");
    Collected collected = watch(WatchSpec.prefix("big/").fromRevision(before + 1).withPrevious());
    long deleted = client.kv().run(Delete.prefix("big/")).revision();

    await().atMost(ofSeconds(60)).until(() -> !collected.told().isEmpty());
    assertThat(collected.revisions()).containsExactly(deleted);
    assertThat(collected.told().get(0).changes()).hasSize(30);
    assertThat(collected.told().get(0).changes())
        .allMatch(change -> change.previous().orElseThrow().text().equals(large));
  }

  @Test
  void invalidWatchFailsWithoutHarmingTheOthers() throws Exception {
    var first = new CompletableFuture<Changes>();
    var unused = client.watches().listen(WatchSpec.key("one"), first::complete);
    for (var empty : List.of(WatchSpec.key(""), WatchSpec.key("").fromRevision(1))) {
      assertThatThrownBy(() -> client.watches().listen(empty, changes -> {}))
          .isInstanceOf(IllegalArgumentException.class);
    }
    var tooLarge = Collected.all();
    client
        .watches()
        .publisher(WatchSpec.key("k".repeat(3 << 20)).fromRevision(1))
        .subscribe(tooLarge);
    await().atMost(ofSeconds(60)).until(() -> tooLarge.failure() != null);

    long revision = client.kv().put("one", "1");

    assertThat(first.get(60, TimeUnit.SECONDS).revision()).isEqualTo(revision);
  }
}
