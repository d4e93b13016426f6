package dev.keelson.client.recipe;

import dev.keelson.client.Attempt;
import dev.keelson.client.Bytes;
import dev.keelson.client.Claim;
import dev.keelson.client.Deadline;
import dev.keelson.client.Get;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.InvalidRequestException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Kv;
import dev.keelson.client.NotFoundException;
import dev.keelson.client.Put;
import dev.keelson.client.QuotaExceededException;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Claims the first free element of a queue. Thread-safe. */
final class QueueClaims {
  final KeelsonClient client;
  final QueueKeys keys;
  final LeasePool leases;
  final QueueScanner scanner;
  final KeyPermission readingElements;
  final KeyPermission readingReserved;
  final AtomicLong lastPrepared = new AtomicLong();
  private final KeyPermission reserving;
  private final Contention contention = new Contention();

  /** An element with its value, as the claim has left it. */
  record Held(Claim claim, KeyValue element) {
    /** Whether the element itself was renamed, because a quota allowed no further key. */
    boolean isReserved() {
      return claim.key().equals(element.key());
    }
  }

  QueueClaims(KeelsonClient client, QueueKeys keys, Duration ttl) {
    this.client = client;
    this.keys = keys;
    this.leases = new LeasePool(client, ttl);
    this.readingElements = KeyPermission.read(client, KeyRange.prefix(keys.elements()));
    this.readingReserved = KeyPermission.read(client, KeyRange.prefix(keys.reserved()));
    this.reserving = KeyPermission.readWrite(client, KeyRange.prefix(keys.reserved()));
    this.scanner = new QueueScanner(keys, reserving);
  }

  /** Returns empty if the deadline passes first. */
  Optional<Held> take(Deadline deadline) throws InterruptedException {
    try (var loan = leases.borrow()) {
      return client
          .coordination()
          .await("queue " + keys.elements(), deadline, attempt -> next(attempt, loan, deadline));
    }
  }

  private Optional<Held> next(Attempt attempt, LeasePool.Loan loan, Deadline deadline)
      throws InterruptedException {
    attempt.retryOnChange(KeyRange.prefix(keys.elements()));
    attempt.retryOnDelete(KeyRange.prefix(keys.claims()));
    boolean paused = false;
    // Even without a timeout, a lost race does not mean that the queue is empty.
    var lastTry = Deadline.in(deadline.left().plusSeconds(1));
    while (true) {
      int wanted = contention.candidates();
      var free = scanner.firstFree(attempt, wanted, loan::discardIfUsed);
      if (free.isEmpty()) {
        return Optional.empty();
      }
      if (!paused && free.size() < wanted && pause(deadline)) {
        paused = true;
        continue;
      }
      long start = System.nanoTime();
      Optional<Held> held = claim(attempt, loan, free);
      contention.recordRequest(start, System.nanoTime());
      if (held.isPresent() || lastTry.isOver()) {
        return held;
      }
      contention.lost();
      paused = pause(deadline);
    }
  }

  private boolean pause(Deadline deadline) throws InterruptedException {
    long wanted = contention.randomPauseNanos(System.nanoTime(), ThreadLocalRandom.current());
    long nanos = Math.min(wanted, deadline.left().toNanos());
    TimeUnit.NANOSECONDS.sleep(nanos);
    return nanos > 0;
  }

  private Optional<Held> claim(Attempt attempt, LeasePool.Loan loan, List<KeyValue> free) {
    try {
      var held = claimOrReserve(attempt.client().kv(), loan.lease(attempt), free);
      held.ifPresent(unused -> loan.detach());
      return held;
    } catch (NotFoundException e) {
      loan.discard();
      return Optional.empty();
    } catch (IndefiniteException e) {
      loan.discard();
      throw e;
    }
  }

  private Optional<Held> claimOrReserve(Kv kv, KeptLease lease, List<KeyValue> free) {
    try {
      return claimFirst(kv, lease, free);
    } catch (QuotaExceededException e) {
      return reserving.ifGranted(
          () -> reserve(kv, lease, free),
          () -> {
            throw reserving.explain(e);
          });
    } catch (InvalidRequestException e) {
      if (free.size() == 1) {
        throw e;
      }
      contention.refused(free.size());
      return Optional.empty();
    }
  }

  /** The server chooses among the candidates, so concurrent requests all succeed, in order. */
  private Optional<Held> claimFirst(Kv kv, KeptLease lease, List<KeyValue> candidates) {
    var reads = candidates.stream().map(element -> Get.key(element.key())).toList();
    var tries = new Txn[candidates.size()];
    for (int i = tries.length - 1; i >= 0; i--) {
      KeyValue element = candidates.get(i);
      Put claim = Put.of(keys.claimOf(element.key()), Bytes.EMPTY).withLease(lease.id());
      Txn own =
          keys.ifFree(element)
              .then(claim, Put.keepingValue(element.key(), 0).keepingLease(), reads.get(i));
      tries[i] = i + 1 < tries.length ? own.orElse(tries[i + 1]) : own;
    }
    TxnResult result = kv.run(tries[0]);
    int skipped = 0;
    while (!result.succeeded()) {
      if (++skipped == tries.length) {
        return Optional.empty();
      }
      result = result.of(tries[skipped]);
    }
    contention.won(skipped);
    KeyValue element = result.of(reads.get(skipped)).first().orElseThrow();
    long revision = result.revision();
    var claim =
        new KeyValue(keys.claimOf(element.key()), Bytes.EMPTY, revision, revision, 1, lease.id());
    return Optional.of(new Held(client.coordination().adopt(lease, claim), element));
  }

  /** Adds neither a key nor a byte. The new key only names the lease, so that it outlives it. */
  private Optional<Held> reserve(Kv kv, KeptLease lease, List<KeyValue> candidates) {
    if (client.leases().find(lease.id()).isEmpty()) {
      lease.close();
      return Optional.empty();
    }
    for (KeyValue candidate : candidates) {
      Get read = Get.key(candidate.key());
      TxnResult found = kv.run(keys.ifFree(candidate).then(read));
      if (found.succeeded()) {
        KeyValue stored = found.of(read).first().orElseThrow();
        var id = ElementId.of(keys.elements(), stored);
        Bytes key =
            id.withDeliveries(id.deliveries() + 1)
                .withTag(keys.leaseTag(lease.id()))
                .under(keys.reserved());
        TxnResult moved =
            kv.run(QueueKeys.move(keys.ifFree(stored).and(key).isAbsent(), stored, key));
        if (!moved.succeeded()) {
          break;
        }
        contention.won(0);
        var reserved = new KeyValue(key, stored.value(), moved.revision(), moved.revision(), 1, 0);
        return Optional.of(new Held(client.coordination().adopt(lease, reserved), reserved));
      }
    }
    return Optional.empty();
  }
}
