package dev.keelson.server.bootstrap;

import dev.keelson.raft.RaftStatus;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.state.apply.LiveStore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Whether a member has caught up with its cluster once, so that its store may be read. It has when
 * it applies what it published of itself: everything that was committed when it was added comes
 * before that in the log. The store remembers it, so that a member that starts again serves reads
 * alone, once it has applied again what it knew to be committed. Never becomes false. Thread-safe.
 */
public final class JoinProgress implements BooleanSupplier {
  private static final long UNKNOWN = -1;

  private final ServerIdentity self;
  private final LiveStore store;
  private final Supplier<RaftStatus> status;

  /** Where the store must be; whichever thread finds out, any answer is late enough. */
  private volatile long target = UNKNOWN;

  private volatile boolean done;

  public JoinProgress(ServerIdentity self, LiveStore store, Supplier<RaftStatus> status) {
    this.self = self;
    this.store = store;
    this.status = status;
  }

  @Override
  public boolean getAsBoolean() {
    if (done) {
      return true;
    }
    if (target == UNKNOWN && isKnownToCluster()) {
      // The table runs ahead of the batch that it is a part of; the commit index does not.
      target = status.get().commitIndex();
    }
    long wanted = target;
    if (wanted != UNKNOWN && store.current().applied().index() >= wanted && !awaitsVersion()) {
      done = true;
    }
    return done;
  }

  /** In a larger cluster, the version is decided only once all members are connected. */
  private boolean awaitsVersion() {
    return store.members().table().members().size() == 1 && !store.version().current().isDecided();
  }

  private boolean isKnownToCluster() {
    return store.members().table().find(self.memberId()).filter(this::isThisOne).isPresent();
  }

  private boolean isThisOne(Member known) {
    return known.isStarted() && known.incarnation() == self.incarnation();
  }
}
