package dev.keelson.server.api.grpc;

import dev.keelson.machine.time.Clock;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Ends the calls of one connection whose clients wait no longer. One timer serves them all: nearly
 * every call is answered long before, and a client's calls mostly have the same patience.
 */
final class Deadlines {
  static final long NEVER = Long.MAX_VALUE;

  /** Between two looks; a deadline may pass by so much. */
  private static final long LEAST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final Clock clock;

  /** Ends what has expired by a moment; returns the earliest deadline that is left. */
  private final LongUnaryOperator expire;

  private long nextLookNanos = NEVER;
  private @Nullable Future<?> timer;

  Deadlines(Clock clock, LongUnaryOperator expire) {
    this.clock = clock;
    this.expire = expire;
  }

  /** The moment at which a call ends that may take so long from now on. */
  long after(ChannelHandlerContext context, long nanos) {
    long now = clock.nanoTime();
    long deadline = now + nanos;
    if (nextLookNanos == NEVER || deadline < nextLookNanos) {
      lookAt(context, now, deadline);
    }
    return deadline;
  }

  private void lookAt(ChannelHandlerContext context, long now, long deadline) {
    long wait = Math.max(deadline - now, LEAST_WAIT_NANOS);
    nextLookNanos = now + wait;
    if (timer == null) {
      context.channel().closeFuture().addListener(unused -> cancelTimer());
    }
    cancelTimer();
    if (context.channel().isOpen()) {
      timer = context.executor().schedule(() -> look(context), wait, TimeUnit.NANOSECONDS);
    }
  }

  /** A timer keeps its connection in memory, and a deadline may be a year away. */
  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  private void look(ChannelHandlerContext context) {
    nextLookNanos = NEVER;
    long now = clock.nanoTime();
    long next = expire.applyAsLong(now);
    if (next != NEVER && context.channel().isActive()) {
      lookAt(context, now, next);
    }
  }
}
