package dev.keelson.server.state.watch;

import static dev.keelson.server.state.watch.WatchWorld.key;
import static dev.keelson.server.state.watch.WatchWorld.range;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.console.WatcherState;
import dev.keelson.api.console.WatchersRequest;
import org.junit.jupiter.api.Test;

class WatcherListingTest {
  private final WatchWorld world = new WatchWorld(WatchWorld.roomy(), 1);

  @Test
  void watchersThatCoverAKeyAreListedWithTheMostLagFirst() {
    world.put("a", "1");
    world.put("a", "2");
    var stream = world.openStream().create(range("a", "c"), 0).create(key("b"), 0);
    world.settle();
    stream.create(key("a"), 2); // lags until the test runs its scan

    var listed =
        world.hub.list(
            WatchersRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setLimit(9).build());
    world.hub.turn();

    assertThat(listed).isDone();
    assertThat(listed.join().getWatchersList())
        .extracting(WatcherState::getLagRevisions)
        .containsExactly(2L, 0L);
  }

  @Test
  void manyWatchersTakeSeveralTurnsAndOnlyTheLimitIsKept() {
    for (int streams = 0; streams < 25; streams++) {
      var stream = world.openStream();
      for (int i = 0; i < 60; i++) {
        stream.create(key("k".repeat(300) + i), 0);
      }
    }
    world.settle();

    var listed = world.hub.list(WatchersRequest.newBuilder().setLimit(3).build());
    world.hub.turn();
    assertThat(listed).isNotDone();
    world.settle();

    assertThat(listed).isDone();
    assertThat(listed.join().getTotal()).isEqualTo(1_500);
    assertThat(listed.join().getWatchersList())
        .hasSize(3)
        .allMatch(one -> one.getKey().size() == 256);
  }
}
