package dev.keelson.server.api.call;

import dev.keelson.storage.mvcc.ReadView;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** One executor for each event loop. Thread-safe. */
public final class CallExecutors {
  private final Map<EventLoop, EventLoopExecutor> byLoop = new ConcurrentHashMap<>();
  private final Supplier<ReadView> views;

  public CallExecutors(Supplier<ReadView> views) {
    this.views = views;
  }

  /** The approximate number of queued steps in all executors. */
  public int depth() {
    return byLoop.values().stream().mapToInt(EventLoopExecutor::depth).sum();
  }

  public CallExecutor of(EventLoop loop) {
    return byLoop.computeIfAbsent(loop, key -> new EventLoopExecutor(key, views));
  }
}
