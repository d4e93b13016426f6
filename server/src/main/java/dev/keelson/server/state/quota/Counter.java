package dev.keelson.server.state.quota;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.SizeListener;

/** The live keys and bytes of one prefix, or of the prefixes that share a counter. */
final class Counter {
  /** The prefix of the counter that prefixes share when no more counters can be created. */
  static final Bytes SHARED = Bytes.EMPTY;

  final Ledger ledger;
  final Bytes prefix;
  long keys;
  long bytes;

  /** Whether the current command has changed the counter. */
  boolean dirty;

  /** Whether this member has logged a violation. Not part of the replicated state. */
  boolean logged;

  Counter(Ledger ledger, Bytes prefix) {
    this.ledger = ledger;
    this.prefix = prefix;
  }

  /** Adds the change of one key, with sizes as in {@link SizeListener}. */
  void add(long before, long after) {
    keys += (after == SizeListener.ABSENT ? 0 : 1) - (before == SizeListener.ABSENT ? 0 : 1);
    bytes += Math.max(after, 0) - Math.max(before, 0);
  }
}
