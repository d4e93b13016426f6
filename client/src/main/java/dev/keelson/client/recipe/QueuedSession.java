package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Condition;
import dev.keelson.client.Get;
import dev.keelson.client.GetResult;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import dev.keelson.client.UnavailableException;
import dev.keelson.client.WatchSpec;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A session's place in a queue of keys under a prefix, ordered by their create revisions. Its key
 * is deleted with its session, so that others do not wait for a dead process.
 */
final class QueuedSession {
  private static final Pattern OWN_KEY = Pattern.compile("[^/]*(/read|/write)?");

  private final KeelsonClient client;
  private final KeptLease session;
  private final Bytes prefix;
  private final Bytes key;

  /** The place in the queue: the key's create revision, which is the fencing token. */
  record Place(long token) {}

  QueuedSession(KeelsonClient client, KeptLease session, Bytes prefix, Bytes key) {
    this.client = client;
    this.session = session;
    this.prefix = prefix;
    this.key = key;
  }

  /**
   * The value of the key.
   *
   * @param unique whether the value distinguishes this attempt from every other
   */
  record Mark(Bytes value, boolean unique) {}

  static Mark mark() {
    return new Mark(Bytes.of(UUID.randomUUID().toString()), true);
  }

  /** Decides which earlier keys block a place. */
  @FunctionalInterface
  interface Rule {
    /**
     * The keys of which one must be deleted first; empty if the place is not blocked.
     *
     * @param earlier the keys before it, in order
     */
    Optional<KeyRange> blockedBy(List<KeyValue> earlier);
  }

  /**
   * Joins the queue, waits for the turn, and leaves the queue if that fails.
   *
   * @return empty if the time is over before the turn comes
   */
  Optional<Ownership> enter(Mark mark, Rule rule, Deadline deadline) throws InterruptedException {
    if (!QueueKeyRemoval.awaitPending(session, key, deadline)) {
      return Optional.empty();
    }
    try {
      Optional<Ownership> place = stand(mark, deadline).map(this::owned);
      return place.isPresent() && staysUntilTurn(place.get(), rule, deadline)
          ? place
          : Optional.empty();
    } catch (UnavailableException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException("interrupted while waiting for ownership");
      }
      throw e;
    }
  }

  private Ownership owned(Place place) {
    return new Ownership(client, session, key, place.token());
  }

  private boolean staysUntilTurn(Ownership place, Rule rule, Deadline deadline)
      throws InterruptedException {
    boolean owns = false;
    try {
      owns = awaitTurn(place.token(), rule, deadline);
    } finally {
      if (!owns) {
        place.close();
      }
    }
    return owns;
  }

  /**
   * Puts the key. That may be repeated, because no other session puts it.
   *
   * @return empty if the time is over before the key is known to exist; it is then removed
   */
  private Optional<Place> stand(Mark mark, Deadline deadline) throws InterruptedException {
    Get own = Get.key(key);
    long before = mark.unique() ? 0 : client.kv().run(own.keysOnly()).revision();
    Put entry = Put.of(key, mark.value()).withLease(session.id());
    Txn put = Txn.when(key).isAbsent().then(entry).orElse(own);
    boolean mayStand = false;
    while (true) {
      try {
        TxnResult result = client.kv().run(put);
        if (result.succeeded()) {
          return Optional.of(new Place(result.revision()));
        }
        KeyValue found = result.of(own).first().orElseThrow();
        boolean mine = found.value().equals(mark.value()) && found.createRevision() > before;
        if (!mayStand || !mine) {
          throw new IllegalStateException(
              "session "
                  + hex(session)
                  + " already holds or is waiting for this lock, permit or leadership");
        }
        return Optional.of(new Place(found.createRevision()));
      } catch (KeelsonException e) {
        mayStand |= e instanceof IndefiniteException;
        boolean interrupted = Thread.interrupted();
        boolean again = Retries.mayHelp(e) && session.isAlive();
        if (mayStand && again && !interrupted && !deadline.isOver()) {
          Retries.pause();
          continue;
        }
        if (mayStand) {
          // A key that may be in the queue must not be abandoned: others would wait for it.
          Condition meant = Condition.on(key).valueIs(mark.value());
          Condition late = Condition.on(key).createRevisionIsGreater(before);
          QueueKeyRemoval.of(client, session, key, meant, late);
        }
        if (interrupted) {
          throw new InterruptedException("interrupted while requesting ownership");
        }
        if (mayStand && again) {
          return Optional.empty();
        }
        throw e;
      }
    }
  }

  private boolean awaitTurn(long token, Rule rule, Deadline deadline) throws InterruptedException {
    Get line = Get.range(KeyRange.prefix(prefix)).createdUntil(token);
    while (true) {
      GetResult seen = client.kv().run(line.ascendingBy(Get.Order.CREATE_REVISION));
      List<KeyValue> all = seen.keyValues();
      boolean standing =
          all.stream().anyMatch(kv -> kv.key().equals(key) && kv.createRevision() == token);
      if (!standing || !session.isAlive()) {
        throw new OwnershipLostException(
            "session " + hex(session) + " was lost while waiting for ownership");
      }
      List<KeyValue> earlier =
          all.stream().filter(kv -> !kv.key().equals(key) && belongsTo(prefix, kv)).toList();
      Optional<KeyRange> blocking = rule.blockedBy(earlier);
      if (blocking.isEmpty()) {
        return true;
      }
      earlier.stream().filter(kv -> kv.lease() == 0).findFirst().ifPresent(this::warnAboutData);
      if (deadline.isOver()) {
        return false;
      }
      var deletion = WatchSpec.of(blocking.get()).fromRevision(seen.revision() + 1).withoutPuts();
      NextChange.await(client, deletion, session::endedOr, deadline);
    }
  }

  /** Such a key cannot be skipped, because etcd's clients also count it as a holder. */
  private void warnAboutData(KeyValue blocker) {
    System.getLogger(QueuedSession.class.getName())
        .log(
            Level.WARNING,
            "waiting for {0}, which has no lease and never expires: delete it, or use a lock or"
                + " election name whose prefix {1} holds no data",
            blocker.key(),
            prefix);
  }

  /** False for the keys of a longer name: those of "orders/42" are under the prefix of "orders". */
  static boolean belongsTo(Bytes prefix, KeyValue entry) {
    return OWN_KEY.matcher(entry.key().from(prefix.size()).utf8()).matches();
  }

  static String hex(KeptLease session) {
    return Long.toHexString(session.id());
  }

  static Optional<KeyRange> last(List<KeyValue> earlier) {
    return earlier.isEmpty()
        ? Optional.empty()
        : Optional.of(KeyRange.single(earlier.get(earlier.size() - 1).key()));
  }
}
