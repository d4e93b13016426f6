package dev.keelson.client.recipe;

import dev.keelson.client.Attempt;
import dev.keelson.client.Bytes;
import dev.keelson.client.Deadline;
import dev.keelson.client.Get;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Kv;
import dev.keelson.client.QuotaExceededException;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import dev.keelson.client.recipe.DelayedHead.Start;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first unclaimed elements of a queue. A scan from the head passes every deleted and
 * delayed element and counts the backlog, so most calls only read on within the last scan's result,
 * or start after the delayed elements. Thread-safe.
 */
final class QueueScanner {
  /** Limits how late an element is noticed that has returned to the head of a busy queue. */
  static final Duration SCAN_INTERVAL = Duration.ofSeconds(1);

  private static final int SCANNED_ELEMENTS = 512;

  /** Fewer delayed elements at the head are cheap enough to read in every scan. */
  private static final int MIN_SKIPPED = 64;

  private final QueueKeys keys;
  private final KeyPermission reserving;
  private final DelayedHead head;
  private final Duration scanInterval;

  /** The leases of reserved elements that were found alive, and when to check each again. */
  private final Map<Long, Deadline> leaseChecks = new ConcurrentHashMap<>();

  private final AtomicReference<@Nullable Window> window = new AtomicReference<>();

  private record Window(Bytes first, Bytes end, Deadline expiry) {}

  /** The number of claims at the last scan from the head, which saves the next one a request. */
  private volatile long lastClaimed;

  QueueScanner(QueueKeys keys, KeyPermission reserving, DelayedHead head, Duration scanInterval) {
    this.head = head;
    this.scanInterval = scanInterval;
    this.keys = keys;
    this.reserving = reserving;
  }

  /** Makes the next call start at the head. */
  void reset() {
    window.set(null);
    head.set(null);
  }

  /**
   * Returns up to {@code count} elements in order, without their values.
   *
   * @param isPoll whether the caller will not wait, so that it must not miss a returned element
   * @param leasesInUse receives the leases of claims and reservations that were seen
   */
  List<KeyValue> firstFree(Attempt attempt, int count, boolean isPoll, LongConsumer leasesInUse) {
    Window known = window.get();
    List<KeyValue> free =
        known == null || known.expiry.isOver()
            ? List.of()
            : readOn(attempt.client().kv(), known, count, 2L * count);
    if (free.isEmpty()) {
      free = scan(attempt, count, isPoll ? null : head.start(attempt), leasesInUse);
    }
    return free.stream().limit(count).toList();
  }

  private List<KeyValue> readOn(Kv kv, Window known, int count, long limit) {
    Get claims =
        Get.range(KeyRange.between(keys.claimOf(known.first), keys.claimOf(known.end))).keysOnly();
    Get elements = Get.range(KeyRange.between(known.first, known.end)).keysOnly().limit(limit);
    TxnResult found = kv.run(Txn.of(claims, elements));
    var free = unclaimed(found.of(elements).keyValues(), found.of(claims).keyValues());
    if (free.size() < count && found.of(elements).more()) {
      return readOn(kv, known, count, found.of(claims).count() + 2L * count);
    }
    if (!free.isEmpty()) {
      window.compareAndSet(known, new Window(free.get(0).key(), known.end, known.expiry));
    }
    return free.size() < count ? List.of() : free;
  }

  /**
   * A reserved element has left {@code elements/}, so a consumer that ignores it cannot claim it.
   */
  private List<KeyValue> scan(
      Attempt attempt, int count, @Nullable Start from, LongConsumer leasesInUse) {
    return reserving.ifGranted(
        () -> {
          var free = scan(attempt, count, from, leasesInUse, true);
          attempt.retryOnChange(KeyRange.prefix(keys.reserved()));
          return free;
        },
        () -> {
          attempt.retryAfter(reserving.remainingPause());
          return scan(attempt, count, from, leasesInUse, false);
        });
  }

  private List<KeyValue> scan(
      Attempt attempt,
      int count,
      @Nullable Start from,
      LongConsumer leasesInUse,
      boolean withReserved) {
    Kv kv = attempt.client().kv();
    Bytes mark = keys.elements().plus(ElementId.MARK);
    Bytes first = from == null ? mark : from.key();
    long changes = head.changes();
    // keysOnly() may omit the leases
    Get randomClaims = Get.range(KeyRange.between(keys.claims(), keys.claimOf(mark)));
    Get orderedClaims =
        Get.range(new KeyRange(keys.claimOf(first), KeyRange.prefix(keys.claims()).end()));
    Get reserved = QueueKeys.keysOf(keys.reserved());
    for (long claimed = count + (from == null ? lastClaimed : 0); ; ) {
      Get random =
          Get.range(KeyRange.between(keys.elements(), mark))
              .keysOnly()
              .ascendingBy(Get.Order.CREATE_REVISION)
              .limit(claimed + count);
      Get ordered =
          Get.range(new KeyRange(first, KeyRange.prefix(keys.elements()).end()))
              .keysOnly()
              .limit(claimed + SCANNED_ELEMENTS);
      Txn reads = Txn.of(randomClaims, orderedClaims, random, ordered);
      TxnResult found = kv.run(withReserved ? reads.then(reserved) : reads);
      var claims = new ArrayList<>(found.of(randomClaims).keyValues());
      claims.addAll(found.of(orderedClaims).keyValues());
      claims.forEach(claim -> leasesInUse.accept(claim.lease()));
      boolean returned =
          withReserved && returnAbandoned(attempt, found.of(reserved).keyValues(), leasesInUse);
      var others = unclaimed(found.of(random).keyValues(), claims);
      var free = unclaimed(found.of(ordered).keyValues(), claims);
      if (returned
          || (found.of(random).more() && others.size() < count)
          || (found.of(ordered).more() && free.size() < count)) {
        claimed = (long) claims.size() + count;
        continue;
      }
      Deadline expiry =
          from == null || from.expiry().isOver() ? Deadline.in(scanInterval) : from.expiry();
      Bytes end = endOfDelayed(found.of(orderedClaims).keyValues(), free);
      if (from == null) {
        lastClaimed = claims.size();
        head.set(end == null ? null : new Start(end, expiry, changes));
      } else if (end != null) {
        head.outgrown();
      }
      window.set(
          others.isEmpty() && free.size() > count
              ? new Window(free.get(0).key(), free.get(free.size() - 1).key(), expiry)
              : null);
      return merge(free, others);
    }
  }

  /**
   * Returns the last delayed element before the free ones, or null if there are only a few. A delay
   * rewrites the claim. Other claims end soon, and each of them would then cost a scan.
   */
  private @Nullable Bytes endOfDelayed(List<KeyValue> claims, List<KeyValue> free) {
    Bytes limit =
        free.isEmpty() ? KeyRange.prefix(keys.claims()).end() : keys.claimOf(free.get(0).key());
    var delayed =
        claims.stream()
            .filter(claim -> claim.version() > 1 && claim.key().compareTo(limit) < 0)
            .toList();
    return delayed.size() < MIN_SKIPPED
        ? null
        : keys.elementOf(delayed.get(delayed.size() - 1).key());
  }

  /** An imported position can be far ahead of this cluster's revisions. */
  private List<KeyValue> merge(List<KeyValue> ordered, List<KeyValue> random) {
    var all = new ArrayList<KeyValue>();
    int next = 0;
    for (KeyValue element : ordered) {
      while (next < random.size()
          && random.get(next).createRevision()
              < Math.min(
                  element.createRevision(), ElementId.of(keys.elements(), element).position())) {
        all.add(random.get(next++));
      }
      all.add(element);
    }
    all.addAll(random.subList(next, random.size()));
    return all;
  }

  private List<KeyValue> unclaimed(List<KeyValue> elements, List<KeyValue> claims) {
    Set<Bytes> claimed = claims.stream().map(KeyValue::key).collect(Collectors.toSet());
    return elements.stream()
        .filter(element -> !claimed.contains(keys.claimOf(element.key())))
        .toList();
  }

  /** Moves back the reserved elements whose lease has ended, and returns whether there was one. */
  private boolean returnAbandoned(
      Attempt attempt, List<KeyValue> reserved, LongConsumer leasesInUse) {
    leaseChecks.values().removeIf(Deadline::isOver);
    boolean returned = false;
    for (KeyValue element : reserved) {
      attempt.retryAfter(SCAN_INTERVAL); // no key has the lease, so its end causes no event
      long lease = keys.leaseTag(ElementId.of(keys.reserved(), element).tag());
      leasesInUse.accept(lease);
      if (leaseChecks.containsKey(lease)) {
        continue;
      }
      var client = attempt.client();
      var state = client.leases().find(lease);
      if (state.isPresent()) {
        leaseChecks.put(
            lease, Deadline.in(SCAN_INTERVAL.plus(state.get().remaining().dividedBy(10))));
        continue;
      }
      Txn unchanged = Txn.when(element.key()).isStill(element);
      Bytes waiting = keys.elements().plus(keys.idOf(element.key()));
      try {
        client
            .kv()
            .get(element.key())
            .ifPresent(stored -> client.kv().run(QueueKeys.move(unchanged, stored, waiting)));
        returned = true;
      } catch (QuotaExceededException e) {
        leaseChecks.put(lease, Deadline.in(SCAN_INTERVAL)); // the other elements make space
      }
    }
    return returned;
  }
}
