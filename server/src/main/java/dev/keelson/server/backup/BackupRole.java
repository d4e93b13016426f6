package dev.keelson.server.backup;

import dev.keelson.server.state.timeline.StoreTimeline;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Decides whether this member writes to its backup location. Used by one thread. */
final class BackupRole {
  /** A leader has this many intervals of changes to show followers that it uses their location. */
  private static final int LEADER_HEAD_START = 3;

  private final ChangeStream.Context context;
  private final BackupSource source;
  private final CountDownLatch closing = new CountDownLatch(1);
  private Role role = new Role(false, 0);
  private long sinceNanos;
  private volatile Sharing sharing = Sharing.UNKNOWN;
  private volatile boolean ledAtShutdown;

  /** The term is 0 while this member neither leads nor follows. */
  private record Role(boolean leads, long term) {}

  /** What a follower knows about its location in the present term. */
  private enum Sharing {
    UNKNOWN,
    SHARED,
    EXCLUSIVE
  }

  /** The member is stopping, or it is no longer the one that writes. */
  static final class CancelledException extends IOException {
    private static final long serialVersionUID = 1L;

    CancelledException(String why) {
      super(why);
    }
  }

  BackupRole(ChangeStream.Context context) {
    this.context = context;
    this.source = context.source();
  }

  /** Returns whether the member has another role or term than at the last call. */
  boolean update() {
    var present = present();
    if (present.equals(role)) {
      return false;
    }
    role = present;
    sinceNanos = source.clock().nanoTime();
    sharing = Sharing.UNKNOWN;
    return true;
  }

  private Role present() {
    long term = source.leadsInTerm().getAsLong();
    return term != 0 ? new Role(true, term) : new Role(false, source.followsInTerm().getAsLong());
  }

  /** A follower writes if it has the location to itself. Its history would have gaps otherwise. */
  boolean writes() throws IOException {
    if (role.leads || role.term == 0 || sharing == Sharing.SHARED) {
      return role.leads;
    }
    long now = source.clock().nanoTime();
    if (sharing == Sharing.UNKNOWN && context.store().read(StoreTimeline::of).awaitsId()) {
      sinceNanos = now; // the leader cannot write yet either
    }
    var place = context.place();
    if (now - sinceNanos
        < TimeUnit.SECONDS.toNanos(LEADER_HEAD_START * place.pace().changesSeconds())) {
      return false;
    }
    boolean shared =
        ChangesFile.list(place).stream().anyMatch(file -> source.disks().mayBePeer(file.writer()));
    sharing = shared ? Sharing.SHARED : Sharing.EXCLUSIVE;
    return !shared;
  }

  void requireWriter() throws IOException {
    if (!writes()) {
      throw new CancelledException("another member writes to this location");
    }
  }

  /** Whether it is a follower that writes. Thread-safe. */
  boolean isExclusive() {
    return sharing == Sharing.EXCLUSIVE;
  }

  /** Whether a member that does not write will not begin to in this role. */
  boolean isDecided() {
    return role.term == 0 || sharing == Sharing.SHARED;
  }

  /** Thread-safe. */
  void beginShutdown() {
    ledAtShutdown = present().leads;
  }

  /** Whether a stopping member can leave its last changes to another one. */
  boolean canRelyOnLeader() {
    var present = present();
    return !ledAtShutdown && !present.leads && present.term != 0;
  }

  /** Waits, and then throws if the member is stopping or has another role. */
  void requireUnchanged(long afterNanos) throws CancelledException {
    try {
      if (closing.await(afterNanos, TimeUnit.NANOSECONDS)) {
        throw new CancelledException("the member is stopping");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancelledException("the member is stopping");
    }
    if (!present().equals(role)) {
      throw new CancelledException("the leader has changed");
    }
  }

  /** Thread-safe. */
  void close() {
    closing.countDown();
  }
}
