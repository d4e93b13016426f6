package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Condition;
import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeptLease;
import dev.keelson.client.Txn;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Removes a session's key from a queue in which others may wait for it. While the session lives no
 * other process would remove the key, so the removal is retried until it is certain. That always
 * ends: a cluster that does not respond does not renew the session either.
 */
final class QueueKeyRemoval {
  private static final Map<Place, CompletableFuture<Void>> PENDING = new ConcurrentHashMap<>();

  private final KeelsonClient client;
  private final Place place;
  private final Txn removal;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /** Not {@code isAlive}, which a renewal that arrives just after the deadline makes true again. */
  private final CompletableFuture<?> sessionEnded;

  private record Place(KeptLease session, Bytes key) {}

  private QueueKeyRemoval(KeelsonClient client, Place place, Txn removal) {
    this.client = client;
    this.place = place;
    this.removal = removal;
    this.sessionEnded = place.session.endedOr(done);
  }

  /**
   * Waits briefly for the removal, which continues in the background during an outage.
   *
   * @param own true while the key is the one that is meant, which makes repeating harmless
   */
  static void of(KeelsonClient client, KeptLease session, Bytes key, Condition... own) {
    var removal =
        new QueueKeyRemoval(client, new Place(session, key), Txn.when(own).then(Delete.key(key)));
    PENDING.put(removal.place, removal.done);
    removal.attempt();
    boolean unused = client.connection().awaitRelease(removal.done);
  }

  /** Waits until no earlier removal of this key is pending; false if the deadline passes first. */
  static boolean awaitPending(KeptLease session, Bytes key, Deadline deadline)
      throws InterruptedException {
    var pending = PENDING.get(new Place(session, key));
    try {
      if (pending != null) {
        Void unused = pending.get(deadline.leftNanos(), TimeUnit.NANOSECONDS);
      }
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    }
  }

  private void attempt() {
    var unused = client.kv().async().run(removal).whenComplete((result, failure) -> ended(failure));
  }

  private void ended(@Nullable Throwable failure) {
    if (failure instanceof KeelsonException known
        && Retries.mayHelp(known)
        && !sessionEnded.isDone()) {
      Retries.later(this::attempt);
      return;
    }
    if (failure != null) {
      System.getLogger(QueueKeyRemoval.class.getName())
          .log(
              Level.WARNING,
              "failed to delete {0}, which may remain until its lease expires: {1}",
              place.key,
              failure.getMessage());
    }
    PENDING.remove(place, done);
    done.complete(null);
  }
}
