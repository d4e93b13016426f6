package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventLoopExecutorTest {
  /** The loop reads its sockets between two runs of its scheduled tasks. */
  @Test
  void partsOfLargeResponsesAreSentOneForEachTurnOfTheLoop() throws Exception {
    var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    var events = new CopyOnWriteArrayList<String>();
    try {
      var loop = group.next();
      var executor = new EventLoopExecutor(loop, () -> null);
      loop.execute(
          () -> {
            for (String name : List.of("a", "b", "c")) {
              executor.executeInTurn(
                  () -> {
                    events.add("part " + name);
                    loop.execute(() -> events.add("write " + name));
                  });
            }
          });

      await().until(() -> events.size() == 6);
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }

    assertThat(events)
        .containsExactly("part a", "write a", "part b", "write b", "part c", "write c");
  }
}
