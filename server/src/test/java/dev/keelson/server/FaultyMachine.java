package dev.keelson.server;

import dev.keelson.machine.time.SystemClock;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.maintenance.space.DiskSpace.Volume;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.PeerFilter;
import dev.keelson.server.replication.transport.PeerListener;
import dev.keelson.server.state.watch.WatchLimits;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.EngineSnapshot;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The real machine of one member, with faults that a test switches on while the member runs. */
public final class FaultyMachine implements PeerFilter {
  private static final long DISK_BYTES = 100L << 30;
  private static final Set<String> DROPPED = Set.of("onMessage", "onExpelled");

  public final FaultyWorkers workers = new FaultyWorkers();
  public volatile boolean diskFull;

  /** Whether the member ignores what its peers send. */
  public volatile boolean isolated;

  /** The name of a thread whose reads of the store fail. */
  public volatile String failingReader = "";

  public volatile long clockAheadNanos;
  public volatile long wallClockAheadMillis;

  public Machine create(ServerConfig config, int maxWatchers) {
    var real = Machine.own(config);
    var clock = new SystemClock();
    return new Machine(
        limited(real.tuning(), maxWatchers),
        () -> clock.nanoTime() + clockAheadNanos,
        real.epochSeconds(),
        () -> real.epochMillis().getAsLong() + wallClockAheadMillis,
        real.random(),
        workers,
        real.disk(),
        failing(EngineFactory.class, real.engines()),
        () -> List.of(new Volume(DISK_BYTES, diskFull ? 0 : DISK_BYTES)),
        this);
  }

  private static MemberTuning limited(MemberTuning tuning, int maxWatchers) {
    var watch = tuning.watch();
    return new MemberTuning(
        tuning.store(),
        tuning.log(),
        new WatchLimits(
            maxWatchers,
            watch.maxWatcherBytes(),
            watch.maxStreamDeliveries(),
            watch.maxStreamBytes(),
            watch.maxWaitingBytes(),
            watch.maxBatchBytes(),
            watch.maxScanRevisions(),
            watch.maxAnswerBytes(),
            watch.maxScanBytes(),
            watch.maxScanChanges(),
            watch.maxRecentBytes(),
            watch.maxRevisionBytes()),
        tuning.flushBytes(),
        tuning.flushAgeNanos(),
        tuning.maxLaggingBytes(),
        tuning.waitingEntryBytes(),
        tuning.quotaStepKeys());
  }

  @Override
  public MemberTransport outgoing(long self, MemberTransport transport) {
    return transport;
  }

  @Override
  public PeerListener incoming(long self, PeerListener listener) {
    return proxy(
        PeerListener.class,
        (_, method, arguments) ->
            isolated && DROPPED.contains(method.getName())
                ? null
                : call(listener, method, arguments));
  }

  /** Also wraps the engines and snapshots that the target returns. */
  private <T> T failing(Class<T> type, T target) {
    return proxy(
        type,
        (_, method, arguments) -> {
          boolean reads = Set.of("get", "iterate", "scan").contains(method.getName());
          if (reads && Thread.currentThread().getName().equals(failingReader)) {
            throw new EngineException("injected read error");
          }
          var result = call(target, method, arguments);
          if (result instanceof KvEngine engine) {
            return failing(KvEngine.class, engine);
          }
          return result instanceof EngineSnapshot snapshot
              ? failing(EngineSnapshot.class, snapshot)
              : result;
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static @Nullable Object call(Object target, Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
