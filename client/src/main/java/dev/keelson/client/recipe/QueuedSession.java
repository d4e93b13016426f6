package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.client.Attempt;
import dev.keelson.client.Bytes;
import dev.keelson.client.Claim;
import dev.keelson.client.Deadline;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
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
  private final Kind kind;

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
   * A kind of place.
   *
   * @param suffix follows the session's ID in the key
   */
  record Kind(Bytes prefix, String suffix, Rule rule) {
    /** A place that waits for all earlier ones. */
    static Kind exclusive(Bytes name) {
      return new Kind(name.plus("/"), "", QueuedSession::last);
    }
  }

  QueuedSession(KeelsonClient client, KeptLease session, Kind kind) {
    this.client = requireNonNull(client, "client");
    this.session = requireNonNull(session, "session");
    this.kind = kind;
  }

  /** As {@link #enter(Bytes, Deadline, boolean)}, with a value that no other request has. */
  Optional<Ownership> enter(Deadline deadline) throws InterruptedException {
    return enter(Bytes.of(UUID.randomUUID().toString()), deadline, false).map(Ownership::new);
  }

  /**
   * Joins the queue, waits for the turn, and leaves the queue if that fails.
   *
   * @param ownsSession whether the session ends with this place
   * @return empty if the deadline passes first
   */
  Optional<Claim> enter(Bytes value, Deadline deadline, boolean ownsSession)
      throws InterruptedException {
    Bytes key = kind.prefix.plus(Long.toHexString(session.id()) + kind.suffix);
    Optional<Claim> place =
        ownsSession
            ? client.coordination().claimWithLease(session, key, value, deadline)
            : client.coordination().claim(session, key, value, deadline);
    if (place.isEmpty()) {
      if (deadline.isOver()) {
        return place;
      }
      throw new IllegalStateException(key + " already exists, but not on the session's lease");
    }
    Optional<Claim> owner = Optional.empty();
    try {
      owner =
          client.coordination().await(key.toString(), deadline, step -> look(place.get(), step));
      return owner;
    } finally {
      if (owner.isEmpty()) {
        place.get().close();
      }
    }
  }

  private Optional<Claim> look(Claim place, Attempt attempt) {
    attempt.retryOnLoss(place);
    requireStanding(place.isHeld());
    Get line = Get.range(KeyRange.prefix(kind.prefix)).createdUntil(place.token());
    List<KeyValue> all =
        attempt.client().kv().run(line.ascendingBy(Get.Order.CREATE_REVISION)).keyValues();
    requireStanding(
        place.isHeld()
            && all.stream()
                .anyMatch(
                    kv -> kv.key().equals(place.key()) && kv.createRevision() == place.token()));
    List<KeyValue> earlier =
        all.stream()
            .filter(kv -> !kv.key().equals(place.key()) && belongsTo(kind.prefix, kv))
            .toList();
    Optional<KeyRange> blocking = kind.rule.blockedBy(earlier);
    if (blocking.isEmpty()) {
      return Optional.of(place);
    }
    earlier.stream().filter(kv -> kv.lease() == 0).findFirst().ifPresent(this::warnAboutData);
    attempt.retryOnDelete(blocking.get());
    return Optional.empty();
  }

  private void requireStanding(boolean standing) {
    if (!standing) {
      throw new OwnershipLostException(
          "session " + Long.toHexString(session.id()) + " was lost while waiting for ownership");
    }
  }

  /** Such a key cannot be skipped, because etcd's clients also count it as a holder. */
  private void warnAboutData(KeyValue blocker) {
    EscapingLogger.of(QueuedSession.class)
        .log(
            Level.WARNING,
            "waiting for {0}, which has no lease and never expires: delete it, or use a lock or"
                + " election name whose prefix {1} holds no data",
            blocker.key(),
            kind.prefix);
  }

  /** False for the keys of a longer name: those of "orders/42" are under the prefix of "orders". */
  static boolean belongsTo(Bytes prefix, KeyValue entry) {
    return OWN_KEY.matcher(entry.key().from(prefix.size()).utf8()).matches();
  }

  static Optional<KeyRange> last(List<KeyValue> earlier) {
    return earlier.isEmpty()
        ? Optional.empty()
        : Optional.of(KeyRange.single(earlier.get(earlier.size() - 1).key()));
  }
}
