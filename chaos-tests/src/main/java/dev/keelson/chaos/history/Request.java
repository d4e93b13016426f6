package dev.keelson.chaos.history;

import dev.keelson.raft.Bytes;
import java.util.List;

/** A client's request. A watch is no request: see {@link WatchSpec}. */
public sealed interface Request {
  /** Operations that a transaction may contain. */
  sealed interface Kv extends Request {}

  /** Requests that name no key. They delete keys only by ending a lease. */
  sealed interface Keyless extends Request {}

  /**
   * Stores a value.
   *
   * @param previous whether to return the version before
   */
  record Put(Bytes key, Bytes value, long lease, boolean previous) implements Kv {
    public static Put of(Bytes key, Bytes value) {
      return new Put(key, value, 0, false);
    }

    @Override
    public String toString() {
      return "put " + key + "=" + value + (lease == 0 ? "" : " lease " + Long.toHexString(lease));
    }
  }

  /** Reads the keys of a range. */
  record Range(KeyRange keys, ReadOptions options) implements Kv {
    public static Range of(KeyRange keys) {
      return new Range(keys, ReadOptions.DEFAULT);
    }

    @Override
    public String toString() {
      return "range " + keys + options;
    }
  }

  /** Deletes the keys of a range. */
  record Delete(KeyRange keys, boolean previous) implements Kv {
    @Override
    public String toString() {
      return "delete " + keys;
    }
  }

  /** Runs the first list if all conditions hold, else the second. */
  record Txn(List<Compare> compares, List<Kv> success, List<Kv> failure) implements Kv {
    public Txn {
      compares = List.copyOf(compares);
      success = List.copyOf(success);
      failure = List.copyOf(failure);
    }

    @Override
    public String toString() {
      return "txn if " + compares + " then " + success + " else " + failure;
    }
  }

  /** Discards history below a revision. */
  record Compact(long revision) implements Keyless {}

  /** Grants a lease under an id that the client chooses. */
  record LeaseGrant(long lease, long ttlSeconds) implements Keyless {}

  /** Renews a lease once. */
  record LeaseKeepAlive(long lease) implements Keyless {}

  /** Ends a lease. */
  record LeaseRevoke(long lease) implements Keyless {}

  /** Asks for a lease's remaining time and its keys. */
  record LeaseTimeToLive(long lease) implements Keyless {}

  /** Waits for a lock (K1 to K4), or campaigns in the election of that name (E1). */
  record Lock(Bytes name, long lease, boolean campaign) implements Request {
    public Lock(Bytes name, long lease) {
      this(name, lease, false);
    }
  }

  /** Releases a lock by its owner key. */
  record Unlock(Bytes key) implements Request {}

  /** Asks a member for the hash of its history up to a revision. */
  record HashKv(long revision) implements Keyless {}

  /** Asks one member for its status, which it answers without the others. */
  record Status() implements Keyless {}

  /** A change of the cluster's members, in words. */
  record Membership(String change) implements Keyless {}
}
