package dev.keelson.server.api.call;

import dev.keelson.storage.mvcc.ReadView;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Runs the steps of calls on one Netty event loop. Queued point reads share one view of the store,
 * which is opened after the last of them was queued, so each sees at least what it waited for.
 */
final class EventLoopExecutor implements CallExecutor {
  /** The loop reads its sockets after at most this many reads. */
  private static final int MAX_BATCH = 256;

  private final EventLoop loop;
  private final Supplier<ReadView> views;
  private final Queue<ViewRead> reads = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final ArrayList<ViewRead> batch = new ArrayList<>(MAX_BATCH);

  /** At most one for each call. Confined to the loop. */
  private final Queue<Runnable> turns = new ArrayDeque<>();

  EventLoopExecutor(EventLoop loop, Supplier<ReadView> views) {
    this.loop = loop;
    this.views = views;
  }

  @Override
  public void execute(Runnable task) {
    if (loop.inEventLoop()) {
      task.run();
    } else {
      submit(task);
    }
  }

  @Override
  public void schedule(long millis, Runnable task) {
    submit(
        () -> {
          var unused = loop.schedule(task, millis, TimeUnit.MILLISECONDS);
        });
  }

  @Override
  public void executeInTurn(Runnable task) {
    submit(
        () -> {
          turns.add(task);
          if (turns.size() == 1) {
            scheduleTurn();
          }
        });
  }

  /** Netty runs a chain of plain tasks without reading. */
  private void scheduleTurn() {
    var unused = loop.schedule(this::takeTurn, 0, TimeUnit.MILLISECONDS);
  }

  private void takeTurn() {
    var task = turns.remove();
    if (!turns.isEmpty()) {
      scheduleTurn();
    }
    task.run();
  }

  /** The number of queued steps. Takes time in proportion to the queued reads. */
  int depth() {
    int steps = loop instanceof SingleThreadEventExecutor executor ? executor.pendingTasks() : 0;
    return steps + reads.size();
  }

  @Override
  public void read(ViewRead read) {
    reads.add(read);
    scheduleDrain();
  }

  private void scheduleDrain() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      submit(this::drain);
    }
  }

  private void drain() {
    scheduled.set(false); // first: a read added from here on schedules the next drain
    for (var read = reads.poll(); read != null; read = reads.poll()) {
      batch.add(read);
      if (batch.size() == MAX_BATCH) {
        scheduleDrain();
        break;
      }
    }
    if (!batch.isEmpty()) {
      ViewRead.runAll(batch, views);
      batch.clear();
    }
  }

  private void submit(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      // The port is closed and its connections with it: no call is left to answer.
      return;
    }
  }
}
