package dev.keelson.server.state.apply;

import dev.keelson.storage.mvcc.StoredLease;

/** An applied entry's effect on a lease. */
public sealed interface LeaseChange {

  /** It was granted, or its record was replaced. */
  record Put(StoredLease lease) implements LeaseChange {}

  /** The lease was removed with its keys. */
  record Removed(long id) implements LeaseChange {}
}
