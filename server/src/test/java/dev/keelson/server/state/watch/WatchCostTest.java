package dev.keelson.server.state.watch;

import static dev.keelson.server.state.watch.WatchWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What watchers read from the store, and who waits for it. */
@Tag("safety")
class WatchCostTest {
  private static final int SCAN_CHANGES = 200;
  private static final WatchSpec.Options PREVIOUS =
      new WatchSpec.Options(true, true, true, false, false);

  private final WatchWorld world =
      new WatchWorld(
          new WatchLimits(
              1_000,
              1 << 20,
              8,
              1 << 20,
              8 << 20,
              1 << 20,
              10,
              1 << 20,
              1 << 20,
              SCAN_CHANGES,
              1 << 20,
              1 << 20),
          1);

  @Test
  void quietWatchersShareTheirPassesOverTheHistory() {
    var random = new Random(Seeds.one(WatchCostTest.class));
    int revisions = 20 * SCAN_CHANGES;
    for (int i = 0; i < revisions; i++) {
      world.put("busy", "v");
    }
    world.put("quiet", "v");
    var clients =
        Stream.generate(
                () -> world.openStream().create(key("quiet"), 1 + random.nextInt(revisions)))
            .limit(200)
            .toList();

    world.settle();

    assertThat(clients).allMatch(client -> client.events(0).size() == 1);
    assertThat(world.storeScans).isLessThanOrEqualTo(3 * revisions / SCAN_CHANGES);
  }

  @Test
  void watcherThatFallsALittleBehindIsServedFromMemory() {
    var client = world.openStream().create(0, key("a"), 0, PREVIOUS);
    world.settle();
    client.stalled = true;
    for (int i = 0; i < 300; i++) {
      world.put("a", "v" + i);
      world.settle();
    }
    assertThat(world.hub.stats().watchersBehind()).isOne();

    client.stalled = false;
    client.take();
    world.settle();

    assertThat(client.events(0)).hasSize(300);
    assertThat(client.events(0).getLast().getPrevKv().getValue().toStringUtf8()).isEqualTo("v298");
    assertThat(world.storeScans).isZero();
  }

  @Test
  void slowReadOfAPreviousValueDelaysOnlyItsOwnStreams() {
    world.put("a", "old");
    world.store.disableCache();
    var waiting = world.openStream().create(0, key("a"), 0, PREVIOUS);
    var sharing = world.openStream().create(0, key("a"), 0, PREVIOUS);
    var other = world.openStream().create(key("a"), 0);
    world.settle();
    var _ = waiting.drain();

    long revision = world.put("a", "new");
    waiting.stream.requestProgress();
    world.hub.turn();

    assertThat(other.events(0)).hasSize(1);
    assertThat(waiting.deliveries).isEmpty();
    assertThat(world.reads).hasSize(1);

    world.settle();

    assertThat(waiting.events(0)).isEqualTo(sharing.events(0));
    assertThat(waiting.events(0).getFirst().getPrevKv().getValue().toStringUtf8()).isEqualTo("old");
    assertThat(waiting.deliveries.getLast())
        .isEqualTo(new Delivery.Progress(Delivery.WHOLE_STREAM, revision));
  }
}
