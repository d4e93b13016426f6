package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Condition;
import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeptLease;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Removes a session's key from a queue in which others may wait for it. */
final class QueueKeyRemoval {
  private QueueKeyRemoval() {}

  /**
   * Returns when the key is removed, or will be with its session. While the session lives no other
   * process would remove it, so this retries until it is certain. Repeating does no harm, because
   * of the condition. It always ends: a cluster that does not answer does not renew the session
   * either.
   *
   * @param own true while the key is the one that is meant
   */
  static void of(KeelsonClient client, KeptLease session, Bytes key, Condition... own) {
    Txn removal = Txn.when(own).then(Delete.key(key));
    boolean interrupted = Thread.interrupted(); // otherwise no call would wait for its answer
    try {
      while (!isCertain(client, session, key, removal)) {
        Retries.pause();
        interrupted |= Thread.interrupted();
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static boolean isCertain(
      KeelsonClient client, KeptLease session, Bytes key, Txn removal) {
    try {
      TxnResult unused = client.kv().run(removal);
      return true;
    } catch (KeelsonException e) {
      if (Retries.mayHelp(e) && session.isAlive()) {
        return false;
      }
      log()
          .log(
              Level.WARNING,
              "failed to delete {0}, which may remain until its lease expires: {1}",
              key,
              e.getMessage());
      return true;
    }
  }

  /** Created at the first log line: looking up a logger takes longer than a call. */
  private static Logger log() {
    return System.getLogger(QueueKeyRemoval.class.getName());
  }
}
