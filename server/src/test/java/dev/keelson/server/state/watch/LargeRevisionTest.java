package dev.keelson.server.state.watch;

import static dev.keelson.server.state.watch.WatchWorld.bytes;
import static dev.keelson.server.state.watch.WatchWorld.key;
import static dev.keelson.server.state.watch.WatchWorld.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.state.watch.WatchSpec.Options;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Revisions whose events do not fit into the hub's memory. */
@Tag("MEM-apply")
class LargeRevisionTest {
  private static final int KEYS = 200;
  private static final KeyRange ALL = range("k", "l");
  private static final Options PREVIOUS = new Options(true, true, true, false, false);

  private final WatchWorld world =
      new WatchWorld(
          new WatchLimits(
              100, 1 << 20, 100, 1 << 20, 1 << 20, 1 << 20, 100, 1 << 20, 1 << 20, 50, 1 << 20,
              10_000),
          1);

  @BeforeEach
  void fill() {
    IntStream.range(0, KEYS).forEach(i -> world.put("k%03d".formatted(i), "v".repeat(100)));
  }

  @Test
  @Tag("W10")
  void everyEventHasItsPreviousValueAndTheHubHoldsNone() {
    var client = world.openStream().create(0, ALL, 0, PREVIOUS);
    client.stalled = true;
    world.settle();

    world.write(txn -> txn.deleteRange(ALL));
    world.put("k-later", "v");
    world.settle();

    assertThat(client.mostUntakenBytes).isLessThan(1_000);
    var events = client.events(0);
    assertThat(events).hasSize(KEYS + 1);
    assertThat(events.subList(0, KEYS))
        .allMatch(event -> event.getPrevKv().getValue().size() == 100);
    assertThat(events.getLast().getKv().getKey().toStringUtf8()).isEqualTo("k-later");
  }

  @Test
  void aWatcherWithFewEventsInALargeRevisionGetsThemDirectly() {
    long revision = world.write(txn -> txn.deleteRange(ALL));
    var client = world.openStream().create(key("k150"), revision).create(ALL, revision);
    world.settle();

    assertThat(client.events(0)).hasSize(1);
    assertThat(client.events(1)).hasSize(KEYS);
    assertThat(client.deliveries).filteredOn(Delivery.LargeRevision.class::isInstance).hasSize(1);
  }

  @Test
  @Tag("DK-policy")
  @Tag("safety")
  void corruptBlockWithinALargeRevisionEndsTheStreamInsteadOfSkippingEvents() {
    long revision = world.write(txn -> txn.deleteRange(ALL));
    var client = world.openStream().create(ALL, revision);
    var _ = world.hub.turn();
    world.stepsUntilFailure = KEYS - 1;

    assertThatThrownBy(world::scan).isInstanceOf(EngineException.class);
    world.settle();

    assertThat(client.failure).isNotNull();
    assertThat(client.deliveries).noneMatch(Delivery.LargeRevision.class::isInstance);
  }

  @Test
  void aCompactionThatOvertakesTheReaderIsAnError() {
    long revision = world.write(txn -> txn.deleteRange(ALL));
    var client = world.openStream().create(ALL, revision).create(0, ALL, revision, PREVIOUS);
    world.settle();
    var plain = cursorOf(client, 0);
    var withPrevious = cursorOf(client, 1);

    world.compact(revision);
    assertThat(plain.next(1)).hasSize(1);
    assertThatThrownBy(() -> withPrevious.next(1))
        .isInstanceOf(RevisionEvents.CompactedException.class);

    world.compact(world.write(txn -> txn.put(bytes("z"), bytes("v"), 0)));
    assertThatThrownBy(() -> plain.next(1)).isInstanceOf(RevisionEvents.CompactedException.class);
  }

  private static RevisionEvents.Cursor cursorOf(TestOutlet client, long watchId) {
    for (var delivery : client.deliveries) {
      if (delivery instanceof Delivery.LargeRevision large && large.watchId() == watchId) {
        return large.events().cursor();
      }
    }
    throw new AssertionError("no large revision in " + client.deliveries);
  }
}
