package dev.keelson.server.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.PeerProgress;
import dev.keelson.raft.replication.ProgressState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LogReleaseTest {
  private static final long LAST = 1_000;
  private static final long FLUSHED = 900;

  private final RecordedLog log = new RecordedLog();
  private final LogRelease release = new LogRelease(log, retention(1 << 20));

  @Test
  void nothingGoesBeforeTheFirstFlush() {
    release.release(0, LAST, List.of());

    assertThat(log.released).isEmpty();
  }

  @Test
  void trimmingKeepsOnlyEntriesThatAFollowerLacks() {
    var trimmed = new LogRetention(5_000, 1 << 30, 1 << 30, 1 << 30).trimmedBy(() -> 9_500);

    assertThat(releasableOfTenThousand(trimmed, 10)).isEqualTo(9_500);
    assertThat(trimmed.releasable(10_000, 10_000, List.of(follower(7_000, false)), _ -> false, 10))
        .isEqualTo(7_000);
  }

  @Test
  void whatIsFlushedGoesOnce() {
    release.release(FLUSHED, LAST, List.of());
    release.release(FLUSHED, LAST, List.of());

    assertThat(log.released).containsExactly(FLUSHED);
  }

  /** Found by a cluster that was written to for less than an election timeout after a stop. */
  @Test
  void whatAFollowerHeldBackGoesWhenItFallsSilentThoughNothingIsFlushedAnyMore() {
    release.release(FLUSHED, LAST, List.of(follower(500, true)));
    release.release(FLUSHED, LAST, List.of(follower(500, false)));

    assertThat(log.released).containsExactly(500L, FLUSHED);
  }

  @Test
  void whatAFollowerHeldBackGoesAsItCatchesUp() {
    release.release(FLUSHED, LAST, List.of(follower(500, true)));
    release.release(FLUSHED, LAST, List.of(follower(600, true)));

    assertThat(log.released).containsExactly(500L, 600L);
  }

  @Test
  void aFollowerThatReturnsFromBehindTakesNothingBack() {
    release.release(FLUSHED, LAST, List.of());
    release.release(FLUSHED + 50, LAST, List.of(follower(100, true)));

    assertThat(log.released).containsExactly(FLUSHED);
  }

  /** Else the log has passed the snapshot when it is in place, and another one must follow. */
  @Test
  @Tag("DU-trunc")
  void whatComesAfterASnapshotOnItsWayStaysThoughItsFollowerHoldsNothingYet() {
    long snapshot = 800;
    var newcomer = new PeerProgress(2, ProgressState.SNAPSHOT, 0, 1, snapshot, 0, true);
    var tight = new LogRelease(log, retention((LAST - snapshot) * 100));

    tight.release(FLUSHED, LAST, List.of(newcomer));

    assertThat(log.released).containsExactly(snapshot);
  }

  @Test
  @Tag("MEM-bound")
  void aFollowerThatIsTooFarBehindHoldsNothingBack() {
    var tight = new LogRelease(log, retention(10_000));

    tight.release(FLUSHED, LAST, List.of(follower(LAST - 101, true)));

    assertThat(log.released).containsExactly(FLUSHED);
  }

  @Test
  @Tag("MEM-bound")
  void whatIsKeptForLateFollowersIsBoundByBytesToo() {
    var retention = new LogRetention(5_000, 1_000_000, 1 << 30, 1 << 30);

    assertThat(releasableOfTenThousand(retention, 10)).isEqualTo(5_000);
    assertThat(releasableOfTenThousand(retention, 1_000)).isEqualTo(9_000);
    assertThat(releasableOfTenThousand(retention, 2_000_000)).isEqualTo(10_000);
  }

  private static long releasableOfTenThousand(LogRetention retention, long entryBytes) {
    return retention.releasable(10_000, 10_000, List.of(), _ -> false, entryBytes);
  }

  /** Nothing is kept back that a disk would have to spare. */
  private static LogRetention retention(long maxLaggingBytes) {
    return LogRetention.on(0, 10, maxLaggingBytes);
  }

  /** While 500 entries may be kept for a late follower, 1,000 may for one that recovers. */
  private LogRelease generousToTheRecovering() {
    return new LogRelease(log, new LogRetention(10, 1 << 20, 50_000, 100_000));
  }

  /** Else each snapshot of a large store is followed by the next, and it never catches up. */
  @Test
  @Tag("DU-trunc")
  void whatComesAfterASnapshotStaysUntilItsFollowerHasCaughtUp() {
    var generous = generousToTheRecovering();

    generous.release(0, 500, List.of(snapshotTravels(400))); // nothing is flushed meanwhile
    generous.release(FLUSHED, LAST, List.of(snapshotTravels(400)));
    generous.release(FLUSHED, LAST + 100, List.of(follower(450, true)));
    assertThat(log.released).containsExactly(400L, 450L);

    generous.release(FLUSHED, LAST + 100, List.of(follower(700, true)));
    generous.release(FLUSHED, LAST + 500, List.of(follower(701, true)));
    assertThat(log.released)
        .as("late again, as any other")
        .containsExactly(400L, 450L, 700L, FLUSHED);
  }

  @Test
  @Tag("MEM-bound")
  void whatIsKeptForAFollowerThatRecoversHasItsBoundToo() {
    generousToTheRecovering().release(FLUSHED, 1_401, List.of(snapshotTravels(400)));

    assertThat(log.released).containsExactly(FLUSHED);
  }

  @Test
  void aFollowerThatRecoversIsLeftAnEighthOfTheDisk() {
    assertThat(LogRetention.on(80L << 30, 10, 1 << 20).maxRecoveringBytes()).isEqualTo(8L << 30);
    assertThat(LogRetention.on(8L << 30, 10, 1 << 20).maxRecoveringBytes()).isEqualTo(1L << 30);
    assertThat(LogRetention.on(1L << 20, 10, 1 << 20).maxRecoveringBytes()).isEqualTo(1 << 20);
  }

  private static PeerProgress snapshotTravels(long index) {
    return new PeerProgress(2, ProgressState.SNAPSHOT, 0, 1, index, 0, true);
  }

  private static PeerProgress follower(long matchIndex, boolean recentlyActive) {
    return new PeerProgress(
        2, ProgressState.REPLICATE, matchIndex, matchIndex + 1, matchIndex, 0, recentlyActive);
  }

  private static final class RecordedLog implements ReplicaLog {
    private final List<Long> released = new ArrayList<>();

    @Override
    public void append(long sequence, List<Entry> entries, HardState hardState, boolean mustSync) {
      throw new AssertionError("nothing is appended here");
    }

    @Override
    public void resetTo(LogPosition position) {
      throw new AssertionError("nothing is reset here");
    }

    @Override
    public void release(long upToIndex) {
      released.add(upToIndex);
    }

    @Override
    public void discard(long upToIndex) {
      throw new AssertionError("nothing is discarded here");
    }

    @Override
    public void roll() {
      throw new AssertionError("nothing is rolled here");
    }

    @Override
    public LogReader entries() {
      throw new AssertionError("nothing is read here");
    }

    @Override
    public long busyNanos() {
      return 0;
    }

    @Override
    public long averageEntryBytes() {
      return 100;
    }
  }
}
