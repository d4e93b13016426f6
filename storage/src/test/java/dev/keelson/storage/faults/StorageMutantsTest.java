package dev.keelson.storage.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.FaultPlan.Verdict;
import dev.keelson.machine.testing.ForwardingDisk;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.faults.FaultRun.End;
import dev.keelson.storage.faults.FaultRun.MemberKind;
import dev.keelson.storage.faults.StoredMember.Promises;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.snapshot.ReceivedSnapshot;
import dev.keelson.storage.snapshot.SnapshotSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Planted bugs, each of which the runs of {@link StorageFaultsTest} must find. A mutant that
 * survives shows a gap in those runs.
 */
@Tag("mutants")
@Tag("full")
@Tag("safety")
class StorageMutantsTest {

  static Stream<Arguments> mutants() throws IOException {
    return Stream.of(
        mutant("18: the applied index is durable before its data", PositionFirst::new),
        mutant("19: the log is cut by the applied index, not the flushed one", CutTooEarly::new),
        mutant("22: the store is flushed ahead of the log", FlushedAhead::new),
        mutant("31: a failed sync is ignored", over(SyncFailure.IGNORED)),
        mutant("32: a failed sync is repeated on the same file", over(SyncFailure.REPEATED)),
        mutant("33: a directory is not synced after a rename", over(SyncFailure.NO_DIRECTORIES)),
        mutant("37: a snapshot is installed before it is complete", InstalledTooEarly::new),
        mutant("38: the old store stays visible after a snapshot", OldStoreVisible::new),
        Arguments.of(
            "39: a snapshot without what stands beside the keys",
            new FaultRun(StoredMember::new, false)),
        mutant("40: the second of two snapshots is not announced", OneMarkerForTwo::new),
        mutant("42: what rewrites the store loses what came last", LosesTheLast::new),
        mutant("1: a vote leaves before it is durable", VotesTooEarly::new),
        mutant("3: entries are acknowledged before they are durable", AcknowledgesTooEarly::new));
  }

  private static Arguments mutant(String name, MemberKind kind) throws IOException {
    return Arguments.of(name, new FaultRun(kind));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mutants")
  void isKilledWhereASoundMemberIsNot(String name, FaultRun run) throws IOException {
    var deadly = faults().filter(fault -> fault.harms(run)).findFirst();

    assertThat(deadly).as(name).isPresent();
    assertThat(deadly.get().harms(new FaultRun(StoredMember::new))).as(name).isFalse();
  }

  private record Fault(long operation, Verdict verdict, End end) {
    boolean harms(FaultRun run) {
      return !run.faultsAfter(FaultPlan.at(operation, verdict), end, operation).isEmpty();
    }
  }

  private static Stream<Fault> faults() {
    return LongStream.range(0, 400)
        .boxed()
        .flatMap(
            operation ->
                Stream.of(Verdict.FAIL, Verdict.CRASH_BEFORE, Verdict.CRASH_AFTER)
                    .flatMap(
                        verdict ->
                            Stream.of(End.values())
                                .map(end -> new Fault(operation, verdict, end))));
  }

  /** Flushes the position separately from the data. */
  private static final class PositionFirst extends StoredMember {
    PositionFirst(Disk disk, Promises promises) throws IOException {
      super(disk, promises);
    }

    @Override
    void applyTo(long index) {
      for (long next = store.applied().index() + 1; next <= index; next++) {
        var entry = wal.read(next, next + 1, Long.MAX_VALUE).getFirst();
        store.commitBatch(entry.position());
        if (next == index) {
          store.flush();
        }
        apply(store, entry);
      }
    }
  }

  private static final class CutTooEarly extends StoredMember {
    CutTooEarly(Disk disk, Promises promises) throws IOException {
      super(disk, promises);
    }

    @Override
    void flushAndRelease() throws IOException {
      wal.release(store.applied().index());
      store.flush();
    }
  }

  private static final class FlushedAhead extends StoredMember {
    FlushedAhead(Disk disk, Promises promises) throws IOException {
      super(disk, promises);
    }

    @Override
    void sync() throws IOException {
      applyTo(wal.lastIndex());
      store.flush();
      super.sync();
    }
  }

  private static final class VotesTooEarly extends StoredMember {
    private boolean votes;

    VotesTooEarly(Disk disk, Promises promises) throws IOException {
      super(disk, promises);
    }

    @Override
    void vote() throws IOException {
      votes = true;
      super.vote();
      votes = false;
    }

    @Override
    void sync() throws IOException {
      if (!votes) {
        super.sync();
      }
    }
  }

  private static final class AcknowledgesTooEarly extends StoredMember {
    private boolean appends;

    AcknowledgesTooEarly(Disk disk, Promises promises) throws IOException {
      super(disk, promises);
    }

    @Override
    void append(int count) throws IOException {
      appends = true;
      super.append(count);
      appends = false;
    }

    @Override
    void sync() throws IOException {
      if (!appends) {
        super.sync();
      }
    }
  }

  private static final class InstalledTooEarly extends StoredMember {
    InstalledTooEarly(Disk disk, Promises promises) throws IOException {
      super(disk, promises);
    }

    @Override
    ReceivedSnapshot receive(SnapshotSource source) throws IOException {
      var receiver = state.receive(source.manifest().encode());
      Path files = ROOT.resolve("state").resolve("incoming");
      while (!receiver.isComplete()) {
        receiver.accept(source.chunk(receiver.next(), 600));
      }
      // All bytes were written, but none of them is synced or verified.
      return new ReceivedSnapshot(receiver.manifest(), files);
    }
  }

  private static final class OldStoreVisible extends StoredMember {
    OldStoreVisible(Disk disk, Promises promises) throws IOException {
      super(disk, promises);
    }

    @Override
    void install(SnapshotSource source) throws IOException {
      // The position is updated before the data.
      store.commitBatch(source.manifest().descriptor().position());
      super.install(source);
    }
  }

  private static final class OneMarkerForTwo extends StoredMember {
    private boolean marked;

    OneMarkerForTwo(Disk disk, Promises promises) throws IOException {
      super(disk, promises);
    }

    @Override
    void mark(LogPosition position) throws IOException {
      if (!marked) {
        marked = true;
        super.mark(position);
      } else {
        super.mark(LogPosition.ZERO);
      }
    }
  }

  private static final class LosesTheLast extends StoredMember {
    LosesTheLast(Disk disk, Promises promises) throws IOException {
      super(disk, promises);
    }

    @Override
    KvEngine engine(KvEngine opened) {
      return new ForgetfulEngine(opened);
    }
  }

  private enum SyncFailure {
    IGNORED,
    REPEATED,
    NO_DIRECTORIES
  }

  private static MemberKind over(SyncFailure failure) {
    return (disk, promises) -> new StoredMember(new MutantDisk(disk, failure), promises);
  }

  /** Handles failures of the disk as one must not. */
  private static final class MutantDisk extends ForwardingDisk {
    private final SyncFailure mutation;

    MutantDisk(Disk disk, SyncFailure mutation) {
      super(disk);
      this.mutation = mutation;
    }

    @Override
    public DiskFile open(Path file, Mode mode) throws IOException {
      return new MutantFile(super.open(file, mode), mutation);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
      if (mutation != SyncFailure.NO_DIRECTORIES) {
        super.syncDirectory(directory);
      }
    }
  }

  private static final class MutantFile extends ForwardingDisk.ForwardingFile {
    private final SyncFailure mutation;

    MutantFile(DiskFile file, SyncFailure mutation) {
      super(file);
      this.mutation = mutation;
    }

    @Override
    public void syncData() throws IOException {
      try {
        super.syncData();
      } catch (IOException e) {
        switch (mutation) {
          case IGNORED -> {}
          case REPEATED -> super.syncData();
          case NO_DIRECTORIES -> throw e;
        }
      }
    }
  }
}
