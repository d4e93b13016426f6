package dev.keelson.client.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.Bytes;
import dev.keelson.client.Delete;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.InvalidRequestException;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OverloadedException;
import dev.keelson.client.Put;
import dev.keelson.client.QuotaExceededException;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import dev.keelson.client.UnavailableException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.UUID;

/** The ways in which the claim of an element ends. Each ends with one guarded transaction. */
record Settlement(QueueClaims queue, QueueClaims.Held held) {
  private static final Logger LOG = EscapingLogger.of(AcknowledgedQueue.class);

  /** For an element that the store has refused to move. */
  private static final Duration REFUSED_DELAY = Duration.ofMinutes(1);

  int deliveries() {
    return id().deliveries();
  }

  private ElementId id() {
    return ElementId.of(queue.keys.elements(), held.element());
  }

  TxnResult remove(Txn transaction) {
    Txn removal = transaction.then(Delete.key(held.element().key()));
    return end(held.isReserved() ? removal : removal.then(Delete.key(held.claim().key())));
  }

  /** The delay is the TTL of a lease that nobody renews, so it needs no clock of a client. */
  void retryAfter(Duration delay) {
    Bytes claim = held.claim().key();
    if (held.isReserved()) {
      // The lease is not shared, because it makes the key unique.
      long timer = delay.isZero() ? 0 : queue.client.leases().grant(delay).id();
      Bytes next =
          timer == 0
              ? id().withTag(UUID.randomUUID().getLeastSignificantBits())
                  .under(queue.keys.elements())
              : id().withTag(queue.keys.leaseTag(timer)).under(queue.keys.reserved());
      end(QueueKeys.move(Txn.of(), held.element(), next));
    } else if (delay.isZero()) {
      end(Txn.of(Delete.key(claim)));
    } else {
      queue.delays.use(delay, timer -> end(Txn.of(Put.keepingValue(claim, timer))));
    }
    if (delay.isZero()) {
      queue.scanner.reset();
    }
  }

  void fail() {
    setAside(queue.keys.failed(), "it has reached the limit of deliveries");
  }

  void setAside(Bytes prefix, String reason) {
    try {
      Bytes kept =
          KeyPermission.write(queue.client, KeyRange.prefix(prefix)).require(() -> moveTo(prefix));
      LOG.log(Level.WARNING, "moved an element to {0}, because {1}", kept, reason);
    } catch (InvalidRequestException | AccessDeniedException e) {
      LOG.log(
          Level.WARNING,
          "failed to move an element to {0}, retrying in a minute: {1}",
          prefix,
          e.getMessage());
      retryAfter(REFUSED_DELAY);
    }
  }

  private Bytes moveTo(Bytes prefix) {
    KeyValue element = held.element();
    // An operator may have deleted the element during its delivery.
    Txn exists = Txn.when(element.key()).exists();
    try {
      Bytes kept = id().withTag(UUID.randomUUID().getLeastSignificantBits()).under(prefix);
      remove(Txn.of(exists.then(Put.of(kept, element.value()))));
      return kept;
    } catch (QuotaExceededException e) {
      throw e;
    } catch (InvalidRequestException e) {
      // Near the size limit, only a plain put with a short key fits. A repeat uses the same key.
      byte[] name = (element.createRevision() + "/" + element.key()).getBytes(UTF_8);
      Bytes kept =
          prefix.plus(Long.toHexString(UUID.nameUUIDFromBytes(name).getMostSignificantBits()));
      if (held.claim().run(exists).succeeded()) {
        long unused = queue.client.kv().put(kept, element.value());
      }
      remove(Txn.of());
      return kept;
    }
  }

  /**
   * Never throws, and waits as briefly as the release of a lock. If the action fails, the element
   * returns to the queue without a delay.
   */
  void close(Runnable action) {
    Runnable once =
        () -> {
          try {
            if (held.claim().isHeld()) {
              action.run();
            }
          } catch (OverloadedException | UnavailableException e) {
            throw e; // repeated while the claim is held
          } catch (KeelsonException e) {
            LOG.log(
                Level.WARNING,
                "failed to update {0}, which returns to its queue: {1}",
                held.element().key(),
                e.getMessage());
          }
          held.claim().close();
        };
    var done = queue.client.coordination().retryInBackground("close a delivery", once);
    boolean unused = queue.client.connection().awaitRelease(done);
  }

  private TxnResult end(Txn transaction) {
    try {
      TxnResult result = held.claim().handOver(transaction);
      if (result.succeeded()) {
        queue.leases.add(held.claim().lease());
      }
      return result;
    } catch (IndefiniteException e) {
      held.claim().close();
      throw e;
    }
  }
}
