package dev.keelson.simulation;

import dev.keelson.server.api.call.ResponseRead;
import dev.keelson.server.api.call.StreamSink;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulator finds bugs that the accounting of client memory once had. */
@Tag("MEM-bound")
@Tag("I36")
@Tag("full")
@Tag("safety")
class PlantedMemoryTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void restoreLogs() {
    quiet.close();
  }

  /** Fixed in commit 1b407f73. */
  @Test
  void watchIsReleasedBeforeTheHubDropsItsKeys() {
    mustFind(GreedyCall.INVARIANT, "/Watch", "endThrough", PlantedMemoryTest::releaseEarly);
  }

  /** Fixed in commit 08d25e39. */
  @Test
  void observerIsReleasedBeforeTheHubDropsItsKeys() {
    mustFind(GreedyCall.INVARIANT, "/Observe", "endThrough", PlantedMemoryTest::releaseEarly);
  }

  /** Fixed in commit a24de813. */
  @Test
  @SuppressWarnings("unchecked")
  void observedValueWaitsWithoutACharge() {
    mustFind(
        GreedyCall.INVARIANT,
        "/Observe",
        "readResponse",
        (scope, arguments) ->
            scope.readResponse(
                new ResponseRead<>(0, ((ResponseRead<Object>) arguments[0]).read(), _ -> 0),
                (Consumer<Object>) arguments[1],
                scope::fail));
  }

  @Test
  void observerIsNeverReleased() {
    mustFind("I26", "/Observe", "endThrough", (scope, _) -> scope.endThrough(_ -> {}));
  }

  private static void releaseEarly(StreamSink<?> scope, Object[] arguments) {
    scope.endThrough(
        release -> {
          ((Executor) arguments[0]).execute(() -> {});
          release.run();
        });
  }

  private static void mustFind(
      String invariant, String rpc, String replaced, BiConsumer<StreamSink<?>, Object[]> instead) {
    var bug =
        new Planted() {
          @Override
          public <R> StreamSink<R> scope(String method, StreamSink<R> sound) {
            return method.endsWith(rpc)
                ? AlteredStream.replacing(
                    sound, replaced, arguments -> instead.accept(sound, arguments))
                : sound;
          }
        };
    new Hunt(Template.CLIENT_MEMORY::plan, 0).mustFind(bug, List.of(invariant));
  }
}
