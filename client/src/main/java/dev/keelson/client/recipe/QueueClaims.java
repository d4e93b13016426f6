package dev.keelson.client.recipe;

import dev.keelson.client.Attempt;
import dev.keelson.client.Bytes;
import dev.keelson.client.Claim;
import dev.keelson.client.ClientClosedException;
import dev.keelson.client.Deadline;
import dev.keelson.client.Delete;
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
import dev.keelson.client.recipe.QueueThreads.Taker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Claims the first free element of a queue. Thread-safe. */
final class QueueClaims {
  final KeelsonClient client;
  final QueueKeys keys;
  final LeasePool leases;
  final DelayLeases delays;
  final QueueScanner scanner;
  final KeyPermission readingElements;
  final KeyPermission readingReserved;
  final AtomicLong lastPrepared = new AtomicLong();
  private final KeyPermission reserving;
  private final Contention contention = new Contention();
  private final QueueThreads threads = new QueueThreads();

  /** An element with its value, as the claim has left it. */
  record Held(Claim claim, KeyValue element) {
    /** Whether the element itself was renamed, because a quota allowed no further key. */
    boolean isReserved() {
      return claim.key().equals(element.key());
    }
  }

  QueueClaims(KeelsonClient client, QueueKeys keys, Duration ttl) {
    this(client, keys, ttl, QueueScanner.SCAN_INTERVAL);
  }

  QueueClaims(KeelsonClient client, QueueKeys keys, Duration ttl, Duration scanInterval) {
    this.client = client;
    this.keys = keys;
    this.leases = new LeasePool(client, ttl);
    this.delays = new DelayLeases(client.leases());
    this.readingElements = KeyPermission.read(client, KeyRange.prefix(keys.elements()));
    this.readingReserved = KeyPermission.read(client, KeyRange.prefix(keys.reserved()));
    this.reserving = KeyPermission.readWrite(client, KeyRange.prefix(keys.reserved()));
    var head = new DelayedHead(client.coordination(), keys, threads::wakeUp);
    this.scanner = new QueueScanner(keys, reserving, head, scanInterval);
  }

  /** Returns empty if the deadline passes first. */
  Optional<Held> take(Deadline deadline) throws InterruptedException {
    try (var loan = leases.newLoan();
        var taker = threads.enter()) {
      boolean isPoll = deadline.isOver();
      return client
          .coordination()
          .await(
              "queue " + keys.elements(),
              deadline,
              attempt -> next(attempt, taker, loan, deadline, isPoll));
    }
  }

  private Optional<Held> next(
      Attempt attempt, Taker taker, LeasePool.Loan loan, Deadline deadline, boolean isPoll)
      throws InterruptedException {
    attempt.retryOnChange(KeyRange.prefix(keys.elements()));
    attempt.retryOnDelete(KeyRange.prefix(keys.claims()));
    boolean paused = false;
    // Even without a timeout, a lost race does not mean that the queue is empty.
    var lastTry = Deadline.in(deadline.left().plusSeconds(1));
    while (true) {
      loan.borrow();
      int wanted = contention.candidates();
      int count = wanted + taker.beginRead(attempt);
      var free = scanner.firstFree(attempt, count, isPoll, loan::discardIfUsed);
      int remaining = taker.remaining(free, wanted).size();
      if (remaining == 0 && free.size() < count) {
        if (deadline.isOver() || taker.tryToWatch()) {
          return Optional.empty();
        }
        loan.giveBack();
        boolean watches = taker.awaitTurnToWatch(client.coordination(), deadline);
        if (watches && !deadline.isOver()) {
          attempt.retryNow();
          return Optional.empty();
        }
        continue;
      }
      if (!paused && remaining < wanted && pause(deadline)) {
        paused = true;
        continue;
      }
      var candidates = taker.beginClaim(free, wanted);
      if (candidates.isEmpty()) {
        continue;
      }
      long start = System.nanoTime();
      Optional<Held> held = Optional.empty();
      try {
        held = claimOrReserve(attempt, loan, candidates);
      } finally {
        taker.endClaim(held.map(own -> own.element().key()).orElse(null));
      }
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
    var end = Deadline.in(Duration.ofNanos(nanos));
    boolean unused = client.coordination().acquire(new Semaphore(0), end);
    return nanos > 0;
  }

  /** The lease goes to the delivery or to the withdrawal, and otherwise stays with the loan. */
  private Optional<Held> send(
      Attempt attempt,
      LeasePool.Loan loan,
      KeptLease lease,
      Txn claim,
      Function<TxnResult, Optional<Held>> adopt) {
    try {
      Optional<Held> held = attempt.runOrWithdraw(claim, adopt, () -> withdraw(lease));
      held.ifPresent(unused -> loan.detach());
      return held;
    } catch (IndefiniteException | ClientClosedException e) {
      loan.detach();
      throw e;
    }
  }

  /**
   * Returns an element that this lease may hold without counting a delivery, and closes the lease.
   * If the store refuses or the lease ends first, the element returns with its claim counted.
   */
  private CompletableFuture<Void> withdraw(KeptLease lease) {
    Runnable uncount =
        () -> {
          if (lease.isAlive()) {
            uncountClaims(lease.id());
            scanner.reset();
          }
        };
    return client
        .coordination()
        .retryInBackground("withdraw the claim of an element", uncount)
        .handle((done, failure) -> lease)
        .thenCompose(own -> client.coordination().retryInBackground("close a lease", own::close));
  }

  private void uncountClaims(long lease) {
    Kv kv = client.kv();
    for (KeyValue claim : kv.run(Get.range(KeyRange.prefix(keys.claims()))).keyValues()) {
      if (claim.lease() == lease) {
        uncount(
            keys.elementOf(claim.key()),
            Txn.when(claim.key()).isStill(claim).then(Delete.key(claim.key())));
      }
    }
    List<KeyValue> reserved =
        reserving.ifGranted(() -> kv.run(QueueKeys.keysOf(keys.reserved())).keyValues(), List::of);
    for (KeyValue element : reserved) {
      if (keys.leaseTag(ElementId.of(keys.reserved(), element).tag()) == lease) {
        uncount(element.key(), Txn.of());
      }
    }
  }

  /** The version of a key cannot decrease, so the element gets a new key at the same position. */
  private void uncount(Bytes key, Txn release) {
    Optional<KeyValue> found = client.kv().get(key);
    if (found.isPresent()) {
      KeyValue stored = found.get();
      var id = ElementId.of(keys.elements(), stored);
      Bytes next =
          id.withDeliveries(Math.max(0, id.deliveries() - 1))
              .withTag(UUID.randomUUID().getLeastSignificantBits())
              .under(keys.elements());
      Put renamed = Put.of(next, stored.value()).withLease(stored.lease());
      var unused = client.kv().run(release.and(key).isStill(stored).then(Delete.key(key), renamed));
    }
  }

  private Optional<Held> claimOrReserve(Attempt attempt, LeasePool.Loan loan, List<KeyValue> free) {
    KeptLease lease = loan.lease(attempt);
    try {
      return claimFirst(attempt, loan, lease, free);
    } catch (NotFoundException e) {
      loan.discard();
      return Optional.empty();
    } catch (QuotaExceededException e) {
      return reserving.ifGranted(
          () -> reserve(attempt, loan, lease, free),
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
  private Optional<Held> claimFirst(
      Attempt attempt, LeasePool.Loan loan, KeptLease lease, List<KeyValue> candidates) {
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
    return send(attempt, loan, lease, tries[0], result -> adopt(lease, tries, reads, result));
  }

  private Optional<Held> adopt(KeptLease lease, Txn[] tries, List<Get> reads, TxnResult outer) {
    TxnResult result = outer;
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
  private Optional<Held> reserve(
      Attempt attempt, LeasePool.Loan loan, KeptLease lease, List<KeyValue> candidates) {
    if (attempt.client().leases().find(lease.id()).isEmpty()) {
      loan.discard();
      return Optional.empty();
    }
    for (KeyValue candidate : candidates) {
      Get read = Get.key(candidate.key());
      TxnResult found = attempt.client().kv().run(keys.ifFree(candidate).then(read));
      if (found.succeeded()) {
        KeyValue stored = found.of(read).first().orElseThrow();
        var id = ElementId.of(keys.elements(), stored);
        Bytes key =
            id.withDeliveries(id.deliveries() + 1)
                .withTag(keys.leaseTag(lease.id()))
                .under(keys.reserved());
        Txn move = QueueKeys.move(keys.ifFree(stored).and(key).isAbsent(), stored, key);
        try {
          return send(
              attempt,
              loan,
              lease,
              move,
              moved -> adoptReserved(lease, key, stored.value(), moved));
        } catch (InvalidRequestException e) {
          // An element that is too large to rename waits until the later ones have made space.
          if (e instanceof QuotaExceededException) {
            throw e;
          }
          if (candidate.equals(candidates.get(candidates.size() - 1))) {
            contention.lost(); // the next call offers more candidates
            throw e;
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Held> adoptReserved(KeptLease lease, Bytes key, Bytes value, TxnResult moved) {
    if (!moved.succeeded()) {
      return Optional.empty();
    }
    contention.won(0);
    var reserved = new KeyValue(key, value, moved.revision(), moved.revision(), 1, 0);
    return Optional.of(new Held(client.coordination().adopt(lease, reserved), reserved));
  }
}
