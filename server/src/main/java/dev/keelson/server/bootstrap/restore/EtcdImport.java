package dev.keelson.server.bootstrap.restore;

import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.raft.Bytes;
import dev.keelson.server.backup.HistoryOrder;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.state.apply.StateImport;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.auth.AuthImport;
import dev.keelson.server.state.quota.QuotaRules;
import dev.keelson.storage.mvcc.HistoryImport;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoredLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Copies a store into a new one: all revisions that it still has, and what is beside the keys. */
public final class EtcdImport {
  /** Above it no number is left to add to, nor for writes. */
  private static final long MAX_REVISION = Long.MAX_VALUE >> 2;

  private final String name;
  private final StoreOrigin from;
  private final MvccStore into;

  private EtcdImport(String name, StoreOrigin from, MvccStore into) {
    this.name = name;
    this.from = from;
    this.into = into;
  }

  /** Fills the store with a database of etcd's. */
  public static StateImport run(Path file, EtcdStore from, MvccStore into, MemberTable members)
      throws IOException {
    return run(file.toString(), new StoreOrigin.Database(from), into, members);
  }

  /**
   * Fills the store.
   *
   * @param name of the data, for messages
   */
  public static StateImport run(String name, StoreOrigin from, MvccStore into, MemberTable members)
      throws IOException {
    var run = new EtcdImport(name, from, into);
    run.copyHistory();
    var state = from.state(lease -> into.attachments(lease).keys() > 0);
    var auth =
        AuthImport.of(
            state.authEnabled(),
            Math.max(state.authRevision(), 1),
            StateImport.INDEX,
            state.users(),
            state.roles());
    var leases =
        state.leases().stream()
            .map(
                lease ->
                    new StoredLease(
                        lease.id(), lease.ttl(), lease.remainingTtl(), StateImport.INDEX))
            .toList();
    var copy =
        StateImport.begin(
            into, members, auth, state.alarms(), leases, validQuotas(name, state.quotas()));
    copy.forkFrom(from.timeline());
    return copy;
  }

  private static List<QuotaRule> validQuotas(String name, List<QuotaRule> rules)
      throws IOException {
    try {
      rules.forEach(QuotaRules::validate);
      return rules;
    } catch (IllegalArgumentException e) {
      throw new IOException(name + " has a corrupt quota rule: " + e.getMessage(), e);
    }
  }

  private void copyHistory() throws IOException {
    long revision = from.revision();
    if (revision > MAX_REVISION) {
      throw new RestoreException(
          "%s: revision %d is too large: no higher revisions are available"
              .formatted(name, revision));
    }
    var order = new HistoryOrder(name, revision);
    try (var history = into.importHistory()) {
      from.changes(
          change -> {
            order.check(change);
            copy(change, history);
          });
      history.finish(revision, from.compactedRevision());
    }
  }

  private static void copy(StoredChange change, HistoryImport history) {
    var kv = change.keyValue();
    var key = Bytes.wrap(kv.getKey().toByteArray());
    if (change.delete()) {
      history.delete(change.main(), (int) change.sub(), key);
    } else {
      history.put(versionOf(key, kv), (int) change.sub());
    }
  }

  private static dev.keelson.storage.mvcc.KeyValue versionOf(Bytes key, KeyValue kv) {
    return new dev.keelson.storage.mvcc.KeyValue(
        key,
        kv.getCreateRevision(),
        kv.getModRevision(),
        kv.getVersion(),
        WireBytes.of(kv.getValue()),
        kv.getLease());
  }
}
