package dev.keelson.chaos.workload;

import dev.keelson.chaos.checkers.Checker;
import dev.keelson.chaos.checkers.LockChecker;
import dev.keelson.chaos.checkers.MutualExclusion;
import dev.keelson.chaos.checkers.UnguardedCounts;
import dev.keelson.chaos.checkers.Values;
import dev.keelson.chaos.history.Compare;
import dev.keelson.chaos.history.KeyRange;
import dev.keelson.chaos.history.KeyVersion;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.raft.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/** Takes a lock, counts once with a guard on its token and once without, and releases it. */
public final class LockWorkload implements Workload {
  private static final Bytes NAME = KeyRange.utf8("k/lock");
  private static final Bytes COUNTER = KeyRange.utf8("g/counter");
  private static final Bytes UNGUARDED = KeyRange.utf8("u/counter");
  private static final long LEASE_SECONDS = 5;

  private static final int ROUNDS_PER_LEASE = 2;
  private static final int EARLY_CANCELS = 2;
  private static final int MAX_CANCEL_MILLIS = 100;

  private final boolean retries;

  /** Uses each lease for one call, which is all that etcd and Keelson 0.3.0 keep exclusive. */
  public LockWorkload() {
    this(false);
  }

  private LockWorkload(boolean retries) {
    this.retries = retries;
  }

  /** Also campaigns, and cancels and retries its calls with the same lease. */
  public static LockWorkload withRetries() {
    return new LockWorkload(true);
  }

  @Override
  public String name() {
    return "lock";
  }

  @Override
  public void step(Session session) {
    OptionalLong granted = session.lease(LEASE_SECONDS);
    if (granted.isEmpty()) {
      return;
    }
    long lease = granted.getAsLong();
    if (retries && session.cancelsCalls()) {
      var lock = new Request.Lock(NAME, lease, session.random().nextBoolean());
      for (int round = 0; round < ROUNDS_PER_LEASE; round++) {
        if (!countUnderLock(session, lock, request -> cancelAndRetry(session, request))) {
          break;
        }
      }
    } else {
      var _ = countUnderLock(session, new Request.Lock(NAME, lease), session::call);
    }
    session.call(new Request.LeaseRevoke(lease));
  }

  /** Returns whether the lock was acquired and released. */
  private static boolean countUnderLock(
      Session session, Request.Lock request, Function<Request, Outcome> call) {
    if (!(call.apply(request) instanceof Outcome.Ok(_, _, Response.Lock lock))) {
      return false;
    }
    count(session, lock.key());
    return call.apply(new Request.Unlock(lock.key())) instanceof Outcome.Ok;
  }

  private static Outcome cancelAndRetry(Session session, Request request) {
    for (int left = session.random().nextInt(EARLY_CANCELS + 1); left > 0; left--) {
      var timeout = Duration.ofMillis(1 + session.random().nextInt(MAX_CANCEL_MILLIS));
      if (session.callWithin(timeout, request) instanceof Outcome.Ok ok) {
        return ok;
      }
    }
    return session.call(request);
  }

  /** Once guarded by the token, and once in the mere belief that the lock is still held. */
  private static void count(Session session, Bytes owner) {
    var key = session.read(Request.Range.of(KeyRange.single(owner)));
    OptionalLong guarded = number(session, COUNTER);
    OptionalLong unguarded = number(session, UNGUARDED);
    if (key.isEmpty()
        || key.get().versions().isEmpty()
        || guarded.isEmpty()
        || unguarded.isEmpty()) {
      return;
    }
    long token = key.get().versions().getFirst().createRevision();
    session.call(
        new Request.Txn(
            List.of(Compare.createRevision(owner, token)),
            List.of(next(session, COUNTER, guarded.getAsLong())),
            List.of()));
    session.call(next(session, UNGUARDED, unguarded.getAsLong()));
  }

  /** A counter's number; 0 before the first count. */
  private static OptionalLong number(Session session, Bytes counter) {
    return session
        .read(Request.Range.of(KeyRange.single(counter)))
        .map(
            read ->
                OptionalLong.of(
                    read.versions().stream()
                        .map(KeyVersion::value)
                        .mapToLong(Values::number)
                        .findFirst()
                        .orElse(0)))
        .orElse(OptionalLong.empty());
  }

  private static Request.Put next(Session session, Bytes counter, long seen) {
    return Request.Put.of(counter, Values.number(seen + 1, session.unique()));
  }

  @Override
  public void readAll(Session session, int member) {
    session.callAt(member, Request.Range.of(KeyRange.single(COUNTER)));
  }

  @Override
  public List<Checker> checkers() {
    return List.of(new LockChecker(), new MutualExclusion(), new UnguardedCounts(UNGUARDED));
  }
}
