package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The changes of one command, all at the next main revision. Its reads see them at once. Nothing
 * can be undone: check everything before the first change. Apply thread only.
 */
public interface WriteTxn {
  /** The newest revision before this command. */
  long baseRevision();

  /** The compacted revision; -1 if nothing was ever compacted (M1). */
  long compactRevision();

  /** Whether anything was changed: only then is a revision used (M3, M4). */
  boolean changed();

  /** The key with changes of this command; empty once it is deleted. */
  Optional<KeyValue> get(Bytes key);

  /**
   * Reads the latest revision with changes of this command, or history.
   *
   * @param query its revision as in T20: 0 for the latest; the caller must have checked negative
   *     ones
   */
  RangeOutcome range(RangeQuery query, ReadMemory memory);

  /** As {@link ReadView#walk}, with changes of this command. */
  void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn);

  /** The length of the key plus that of its value, or {@link SizeListener#ABSENT}. */
  long sizeOf(Bytes key);

  /** Visits the {@link #sizeOf sizes} of a range in key order, without reading values. */
  void walkSizes(KeyRange range, SizeVisitor visitor);

  /** Receives the keys of {@link #walkSizes}. */
  @FunctionalInterface
  interface SizeVisitor {
    /** Returns whether to continue. */
    boolean visit(Bytes key, long size);
  }

  /** Stores a version and returns it with its version, create and mod revision (U1). */
  KeyValue put(Bytes key, Bytes value, long lease);

  /** Deletes all visible keys of the range in key order; returns how many (U7). */
  int deleteRange(KeyRange range);

  /** Deletes all keys attached to the lease, in key order; returns how many (L4). */
  int deleteAttached(long lease);

  /**
   * Ends the command and returns the newest revision: {@code baseRevision() + 1} if it changed
   * anything.
   */
  long commit();
}
