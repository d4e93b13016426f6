package dev.keelson.server.state.journal;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.StateClaim;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.state.apply.ApplyLoop;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.LeaseChange;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.Quota;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StateHash;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The real apply loop of a member, on a simulated disk and the test's thread. */
final class JournalMember implements AutoCloseable {
  /** So small that a delete of a few keys is written in parts. */
  private static final MvccConfig CONFIG = MvccConfig.defaults().withSpillBytes(2_000);

  private final SimulatedDisk disk;
  private final long quotaBytes;
  private Path directory;
  private ManualWorker worker = new ManualWorker();
  private LiveStore live;
  private ApplyLoop loop;

  JournalMember(SimulatedDisk disk, String name, long quotaBytes) {
    this.disk = disk;
    this.quotaBytes = quotaBytes;
    this.directory = Path.of("/" + name);
    var store = open();
    var member = new Member(1, "m1", List.of("http://m1"), List.of(), false);
    var _ = MemberRegister.create(store, new MemberTable(7, List.of(member)));
    store.commitBatch(store.applied());
    store.flush();
    this.live = live(store);
    this.loop = loop(live, worker, quotaBytes);
  }

  private MvccStore open() {
    return MvccStore.open(MemoryEngine.open(disk, directory), CONFIG);
  }

  private static LiveStore live(MvccStore store) {
    var members = MemberRegister.load(store).orElseThrow();
    return new LiveStore(store, members, _ -> new ManualWorker(), JournalMember::fail);
  }

  private static ApplyLoop loop(LiveStore live, ManualWorker worker, long quotaBytes) {
    var loop = new ApplyLoop(live, new FixedQuota(quotaBytes), new Unheard(), () -> 0, worker, 1);
    loop.start();
    return loop;
  }

  MvccStore store() {
    return live.current();
  }

  /** Applies the commands as the next entries, in one batch. */
  void apply(List<Command> commands) {
    var entries = new ArrayList<Entry>();
    long index = store().applied().index();
    for (var command : commands) {
      entries.add(new Entry(1, ++index, EntryType.COMMAND, Bytes.wrap(command.toByteArray())));
    }
    loop.submit(entries);
    worker.run();
  }

  /** Restarts, and loses all that was not flushed. */
  void crash() {
    close();
    worker = new ManualWorker();
    live = live(open());
    loop = loop(live, worker, quotaBytes);
  }

  void installSnapshotOf(JournalMember sender, String name) {
    directory = Path.of("/" + name);
    sender.store().checkpoint(directory);
    live.replace(open(), () -> {});
  }

  <T> T read(Function<Journal, T> reader) {
    try (var view = live.openView()) {
      return reader.apply(Journal.of(view));
    }
  }

  @Override
  public void close() {
    loop.close();
    live.close();
  }

  private static void fail(Throwable cause) {
    throw new AssertionError(cause);
  }

  private record FixedQuota(long reportedBytes) implements Quota {
    @Override
    public boolean admits(long charge) {
      return true;
    }

    @Override
    public void whenAlarmStands(Runnable then) {
      then.run();
    }
  }

  private static final class Unheard implements ApplyLoop.Listener {
    @Override
    public boolean isAwaited(long requestId) {
      return false;
    }

    @Override
    public void leasesChanged(List<LeaseChange> changes) {}

    @Override
    public void completed(long requestId, ApplyResult result) {}

    @Override
    public void termBegan(long term) {}

    @Override
    public void applied(LogPosition position, int entries, long bytes) {}

    @Override
    public void stateTaken(long index, Optional<StateHash> hash) {}

    @Override
    public void claimed(StateClaim claim) {}

    @Override
    public void failed(Throwable cause) {
      fail(cause);
    }
  }
}
