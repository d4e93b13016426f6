package dev.keelson.server.state.apply;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.Attachments;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The limit of earlier releases on the keys that a command attaches to a lease: no more than one
 * delete may remove. See {@link TxnPathChecks}.
 */
final class AttachmentLimit {
  private final LeaseDirectory leases;
  private final Map<Long, Asked> byLease = new HashMap<>();

  AttachmentLimit(LeaseDirectory leases) {
    this.leases = leases;
  }

  /**
   * Whether the key can be attached to the lease. Keys that the command detaches are not
   * subtracted.
   */
  boolean takes(Bytes key, long lease) {
    return byLease.computeIfAbsent(lease, Asked::new).takes(key);
  }

  private static boolean fits(Attachments size) {
    return size.keys() <= TxnPathChecks.MAX_DELETED_KEYS
        && size.bytes() <= TxnPathChecks.MAX_DELETED_KEY_BYTES;
  }

  private final class Asked {
    private final long lease;
    private final Attachments before;
    private final List<Bytes> uncertain = new ArrayList<>(1);
    private Attachments after;

    Asked(long lease) {
      this.lease = lease;
      this.before = leases.attachments(lease);
      this.after = before;
    }

    /**
     * Whether the key is attached already matters only close to the bound, and is looked up only
     * there.
     */
    boolean takes(Bytes key) {
      after = after.plus(key);
      uncertain.add(key);
      if (!fits(after)) {
        for (var asked : uncertain) {
          after = leases.isAttached(asked, lease) ? after.minus(asked) : after;
        }
        uncertain.clear();
      }
      return fits(after) || after.equals(before); // an earlier version may have let it grow larger
    }
  }
}
