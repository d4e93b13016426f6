package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.machine.time.Clock;
import dev.keelson.raft.RaftStatus;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The streaming calls under way. Ends those that asked for a leader when there has been none for
 * long (W20), those that follow changes while the member stands aside, and all of them when the
 * port closes. Thread-safe, but for {@link #look}.
 */
public final class OpenStreams {
  /** Election timeouts without a leader that a stream lives through (W20). */
  private static final int PATIENCE_TIMEOUTS = 3;

  private static final int POLLS_BETWEEN_ENDINGS = 8;

  /** With UNAVAILABLE and a text that is not one of etcd's, clients resume their watches. */
  private static final String ASIDE =
      "etcdserver: this member is low on disk space and receives no changes; resume on another"
          + " member";

  /** The same for a member that sheds its clients. */
  public static final String SHEDDING =
      "etcdserver: this member has fallen behind its cluster; use another member";

  private final Set<StreamSink<?>> all = ConcurrentHashMap.newKeySet();
  private final Set<StreamSink<?>> needingLeader = ConcurrentHashMap.newKeySet();
  private final Set<StreamSink<?>> followers = ConcurrentHashMap.newKeySet();
  private final Supplier<RaftStatus> status;
  private final Clock clock;
  private final long patienceNanos;
  private long leaderSeenNanos;
  private long lookedNanos;
  private long sheddingPolls;

  /**
   * The member has had no leader since it started, but not for long: it may have to find it yet.
   */
  private volatile boolean starting;

  public OpenStreams(Supplier<RaftStatus> status, Clock clock, long electionTimeoutMillis) {
    this.status = status;
    this.clock = clock;
    this.patienceNanos = PATIENCE_TIMEOUTS * electionTimeoutMillis * 1_000_000;
    this.leaderSeenNanos = clock.nanoTime();
    this.lookedNanos = leaderSeenNanos;
    this.starting = !status.get().hasLeader();
  }

  void add(StreamSink<?> stream, boolean needsLeader) {
    all.add(stream);
    if (needsLeader) {
      needingLeader.add(stream);
    }
  }

  void addFollower(StreamSink<?> stream) {
    followers.add(stream);
  }

  void remove(StreamSink<?> stream) {
    followers.remove(stream);
    all.remove(stream);
    needingLeader.remove(stream);
  }

  /**
   * Whether a stream that needs a leader should wait for the first one. etcd serves no client
   * before there is one, and its Go client ends a watch that is refused for want of a leader.
   */
  boolean awaitsFirstLeader() {
    return starting;
  }

  public int count() {
    return all.size();
  }

  /** Looks for a leader; to be called several times in an election timeout, by one thread. */
  public void look() {
    long now = clock.nanoTime();
    boolean wasPaused = !starting && now - lookedNanos >= patienceNanos;
    lookedNanos = now;
    if (status.get().hasLeader() || wasPaused) {
      leaderSeenNanos = now;
      starting = false;
    } else if (now - leaderSeenNanos >= patienceNanos) {
      starting = false;
      end(needingLeader, EtcdError.NO_LEADER);
    }
  }

  /** The member stands aside: its cluster takes writes that these streams would never report. */
  public void endFollowers() {
    endFollowers(ASIDE);
  }

  /**
   * Ends the watches of a member that stays behind. A short stall ends none, because not every
   * client resumes. Repeats for those that a proxy has sent here again. Called with {@link #look}.
   */
  public void pollShedding(boolean isShedding) {
    sheddingPolls = isShedding ? sheddingPolls + 1 : 0;
    if (isShedding && sheddingPolls % POLLS_BETWEEN_ENDINGS == 0) {
      endFollowers(SHEDDING);
    }
  }

  private void endFollowers(String message) {
    followers.forEach(stream -> stream.resume(() -> stream.fail(StatusCode.UNAVAILABLE, message)));
  }

  /** The member stops: tells every client, so that it goes to another one at once. */
  public void endAll() {
    end(all, EtcdError.STOPPED);
  }

  private static void end(Set<StreamSink<?>> streams, EtcdError error) {
    streams.forEach(stream -> stream.resume(() -> stream.fail(error)));
  }
}
