package dev.keelson.server.backup;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.storage.mvcc.ForwardingView;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** A store and its backups, driven by a test. Members with the same tens digit are one cluster. */
final class BackupMember {
  static final long SECOND = 1_000_000_000;
  static final long HOUR = 3_600;

  /** 2026-01-02 03:04:05 UTC. */
  private static final long BEGIN = 1_767_323_045;

  final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")),
          MvccConfig.defaults().withCacheBytes(1 << 20));
  final AtomicInteger openViews = new AtomicInteger();
  final Path directory;
  long leadsInTerm = 1;
  long followsInTerm;
  long clockError;
  boolean hasCaughtUp = true;
  boolean likeBucket;
  Interceptor beforeCall = _ -> {};
  String unreadableFile = "";
  UnaryOperator<InputStream> responses = in -> in;

  private final long disk;
  private final ManualClock clock;
  private final SeededRandom random;
  private final ServerConfig.Backup rule;
  private ManualWorker worker = new ManualWorker();
  private Backups backups;

  /** Runs before each call to the location. */
  @FunctionalInterface
  interface Interceptor {
    void before(String method) throws IOException;
  }

  BackupMember(long disk, Path directory, ManualClock clock) {
    this(disk, clock, new ServerConfig.Backup(new BackupLocation.Directory(directory), HOUR, 3));
  }

  BackupMember(long disk, ManualClock clock, ServerConfig.Backup rule) {
    this.disk = disk;
    this.directory = ((BackupLocation.Directory) rule.location()).path();
    this.clock = clock;
    this.rule = rule;
    this.random = new SeededRandom(disk + clock.nanoTime());
    this.backups = start();
  }

  private Backups start() {
    var place = intercepted(new BackupDirectory(new PosixDisk(), directory));
    var source =
        new BackupSource(
            this::openView,
            () -> leadsInTerm,
            () -> followsInTerm,
            () -> () -> hasCaughtUp,
            1,
            new BackupWriters(disk, other -> other / 10 == disk / 10),
            new ReadRate(0, clock),
            clock,
            this::now,
            random,
            0);
    var trial = new RestoreTrial(place, new PosixDisk(), directory);
    var started =
        new Backups(
            rule,
            place,
            source,
            trial,
            cause -> {
              throw new AssertionError("the member was stopped", cause);
            },
            worker);
    started.start();
    return started;
  }

  private BackupPlace intercepted(BackupPlace place) {
    return (BackupPlace)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {BackupPlace.class},
            (_, method, arguments) -> {
              if (method.getExceptionTypes().length > 0) {
                beforeCall.before(method.getName());
              }
              if (method.getName().equals("read") && arguments[0].equals(unreadableFile)) {
                throw new IOException("read timed out");
              }
              if (likeBucket && method.getName().equals("filesGrow")) {
                return false;
              }
              try {
                var result = method.invoke(place, arguments);
                return result instanceof InputStream in ? responses.apply(in) : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private ReadView openView() {
    openViews.incrementAndGet();
    return new ForwardingView(store.openView()) {
      @Override
      public void close() {
        super.close();
        openViews.decrementAndGet();
      }
    };
  }

  /** As after a crash: nothing more is saved. */
  void restart() {
    leadsInTerm = 0;
    followsInTerm = 0;
    var normal = beforeCall;
    beforeCall =
        method -> {
          if (!method.equals("close")) {
            throw new IOException("crashed");
          }
        };
    backups.close();
    beforeCall = normal;
    worker = new ManualWorker();
    backups = start();
  }

  Backups backups() {
    return backups;
  }

  long now() {
    return BEGIN + clockError + TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime());
  }

  /** Lets time pass, and runs one round. */
  void runAfter(long seconds) {
    clock.advance(seconds * SECOND);
    var _ = worker.run();
  }

  void put(String key, String value) {
    putAll(List.of(key), value);
  }

  void putAll(List<String> keys, String value) {
    var txn = store.begin();
    for (String key : keys) {
      txn.put(bytes(key), bytes(value), 0);
    }
    txn.commit();
    commit();
  }

  void compact(long revision) {
    var _ = store.scheduleCompaction(revision);
    commit();
  }

  void commit() {
    var _ = store.commitBatch(new LogPosition(1, store.applied().index() + 1));
  }

  /** Removes compacted versions if the backups agree; returns whether they do. */
  boolean removeCompacted() {
    long revision = store.compactor().scheduledRevision();
    if (revision > store.compactor().finishedRevision() && !backups.letsGo(revision)) {
      return false;
    }
    while (store.compactor().step()) {}
    commit();
    return true;
  }

  List<String> files(String prefix) throws IOException {
    try (var files = Files.list(directory)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.startsWith(prefix))
          .sorted()
          .toList();
    }
  }

  /** The restorable revisions, such as "1-5". */
  List<String> restorable() throws IOException {
    return Coverage.of(new BackupDirectory(new PosixDisk(), directory)).spans().stream()
        .map(span -> span.firstRevision() + "-" + span.lastRevision())
        .toList();
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
