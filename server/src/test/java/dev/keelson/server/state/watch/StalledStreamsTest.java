package dev.keelson.server.state.watch;

import static dev.keelson.server.state.watch.WatchWorld.bytes;
import static dev.keelson.server.state.watch.WatchWorld.key;
import static dev.keelson.server.state.watch.WatchWorld.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.state.watch.WatchSpec.Options;
import dev.keelson.storage.mvcc.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients that stop reading may cost the others. */
@Tag("WA-fair")
class StalledStreamsTest {
  private static final Options PREVIOUS = new Options(true, true, true, false, false);
  private static final int MEMORY = 160_000;
  private static final WatchLimits LIMITS =
      new WatchLimits(
          1_000, 1 << 20, 4_096, 40_000, MEMORY, 1 << 20, 1_000, MEMORY, 1 << 20, 20_000, 1 << 16,
          4L << 20);

  private final WatchWorld world = new WatchWorld(LIMITS, 1);

  private TestOutlet watchAll(long start, boolean stalled) {
    var client = world.openStream().create(0, range("k", "l"), start, PREVIOUS);
    client.stalled = stalled;
    world.settle();
    return client;
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      world.put("k" + i, "x".repeat(1_000));
      world.settle();
    }
  }

  private long deleteAll() {
    long revision = world.write(txn -> txn.deleteRange(range("k", "l")));
    world.settle();
    return revision;
  }

  @Test
  void aStalledClientLosesItsOversizedResponseToAClientThatReads() {
    fill(110);
    var stalled = watchAll(0, true);
    long deleted = deleteAll();
    world.outwaitStalledClients();
    assertThat(stalled.evicted).as("while nobody needs its memory").isFalse();

    var reader = watchAll(deleted, false);
    world.passMillis(DeliveryMemory.CHECK_NANOS / 1_000_000);
    world.settle();

    assertThat(reader.events(0)).hasSize(110).allMatch(event -> event.hasPrevKv());
    assertThat(stalled.evicted).isTrue();
    assertThat(world.hub.stats().waitingBytes()).isZero();
  }

  @Test
  void aClientThatReadsAnOversizedResponseSlowlyKeepsIt() {
    fill(110);
    var slow = watchAll(0, true);
    var next = watchAll(deleteAll(), false);
    for (int second = 0; second < 60; second++) {
      slow.stream.progressed();
      world.passMillis(1_000);
      world.settle();
    }
    slow.take();
    world.settle();

    assertThat(slow.evicted).isFalse();
    assertThat(next.events(0)).hasSize(110);
  }

  @Test
  void smallEventsAndLocksDoNotWaitBehindAnOversizedResponse() {
    fill(200);
    watchAll(0, true);
    deleteAll();
    var reader = world.openStream().create(key("other"), 0);
    var heard = new ArrayList<Change>();
    world.hub.watch(key("other"), 0, new Collecting(heard));
    world.settle();

    world.put("other", "1");
    world.settle();

    assertThat(reader.events(0)).hasSize(1);
    assertThat(heard).hasSize(1);
  }

  @Test
  @Tag("W21")
  @Tag("MEM-bound")
  void backlogsLeaveMemoryForAClientThatReadsAndCatchUpLater() {
    var stalled = Stream.generate(() -> watchAll(0, true)).limit(20).toList();
    var reader = watchAll(0, false);
    fill(100);
    var late = watchAll(1, false);

    assertThat(reader.events(0)).hasSize(100);
    assertThat(late.events(0)).isEqualTo(reader.events(0));
    assertThat(world.hub.stats().waitingBytes()).isLessThanOrEqualTo(MEMORY);
    world.outwaitStalledClients();
    for (var client : stalled) {
      client.stalled = false;
      client.take();
      world.settle();
      assertThat(client.events(0)).isEqualTo(reader.events(0));
    }
  }

  @Test
  @Tag("MEM-bound")
  void stalledClientsThatFillTheMemoryAreEnded() {
    var stalled = Stream.generate(() -> watchAll(0, true)).limit(7).toList();
    world.put("k", "x".repeat(22_000));
    world.settle();
    var reader = watchAll(1, false);
    assertThat(world.hub.stats().waitingBytes()).isLessThanOrEqualTo(MEMORY);

    world.outwaitStalledClients();

    assertThat(reader.events(0)).hasSize(1);
    assertThat(stalled).anyMatch(one -> one.evicted).anyMatch(one -> !one.evicted);
  }

  @Test
  void historyIsNotReadAgainAndAgainForAStalledClient() {
    fill(100);

    watchAll(1, true); // fails unless the hub comes to rest

    assertThat(world.hub.stats().slowStreams()).isOne();
  }

  /** The hub reads its clock at the start of a turn, which is when this request arrives. */
  @Test
  @Tag("WA-fresh")
  void theFirstWatcherOfAnIdleHubGetsPastEventsWithoutAFurtherWrite() {
    world.commit(txn -> txn.put(bytes("k"), bytes("v"), 0));
    var atClockRead = new ArrayDeque<Runnable>();
    var hub =
        new WatchHub(
            world,
            LIMITS,
            Runnable::run,
            Runnable::run,
            () -> {},
            () -> {
              while (!atClockRead.isEmpty()) {
                atClockRead.remove().run();
              }
              return 0;
            },
            1,
            WatchWorld.PROGRESS_NANOS);
    var client = new TestOutlet(hub);
    atClockRead.add(() -> client.create(key("k"), 2));

    for (int i = 0; i < 10; i++) {
      hub.turn();
    }

    assertThat(client.events(0)).hasSize(1);
  }

  private record Collecting(List<Change> heard) implements WatchListener {
    @Override
    public void changed(List<Change> changes) {
      heard.addAll(changes);
    }

    @Override
    public void compacted(long compactRevision) {
      throw new AssertionError("compacted");
    }

    @Override
    public void refused(String reason) {
      throw new AssertionError(reason);
    }
  }
}
