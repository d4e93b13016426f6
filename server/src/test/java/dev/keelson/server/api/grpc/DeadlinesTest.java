package dev.keelson.server.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("MEM-bound")
class DeadlinesTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
  private final Deadlines deadlines = new Deadlines(() -> 0, _ -> Deadlines.NEVER);

  @Test
  void earlierDeadlineReplacesTheTimer() {
    deadlines.after(channel.pipeline().firstContext(), TimeUnit.DAYS.toNanos(365));
    deadlines.after(channel.pipeline().firstContext(), TimeUnit.DAYS.toNanos(1));
    channel.advanceTimeBy(2, TimeUnit.DAYS);

    assertThat(channel.runScheduledPendingTasks()).as("time until the next timer").isEqualTo(-1);
  }

  @Test
  void closedConnectionLeavesNoTimer() {
    deadlines.after(channel.pipeline().firstContext(), TimeUnit.DAYS.toNanos(365));
    var _ = channel.pipeline().close(); // the channel's own close() cancels all timers
    channel.runPendingTasks();

    assertThat(channel.runScheduledPendingTasks()).as("time until the next timer").isEqualTo(-1);
  }
}
