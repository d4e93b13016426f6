package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The latest changes of leases and of the server's records, each with the revision at which it
 * happened. The store keeps no history of them, and a backup needs one to restore every revision
 * exactly. It is kept in memory, and only once it is enabled. The apply thread writes, any thread
 * reads.
 */
public final class StateJournal {
  private static final long MAX_BYTES = 4 << 20;
  private static final int ENTRY_BYTES = 128;

  private final List<Item> unstamped = new ArrayList<>();
  private final Deque<Entry> entries = new ArrayDeque<>();
  private volatile boolean enabled;
  private boolean skipped;
  private long bytes;
  private long startRevision;

  /** What was changed. */
  public sealed interface Item {
    /** A lease was granted or ended. */
    record Lease(long id, Optional<StoredLease> before, Optional<StoredLease> after)
        implements Item {}

    /** See {@link MvccStore#putMeta}. */
    record Meta(Bytes key, Optional<Bytes> before, Bytes after) implements Item {}
  }

  /** A change, and the store's revision after the command that made it. */
  public record Entry(long revision, Item item) {}

  /**
   * A part of the journal, the oldest entry first.
   *
   * @param startRevision the revision at which the journal begins. Earlier changes at this revision
   *     are missing, later changes are complete
   */
  public record Excerpt(long startRevision, List<Entry> entries) {}

  StateJournal(long revision) {
    this.startRevision = revision;
  }

  /** Begins to keep entries. */
  public void enable() {
    enabled = true;
  }

  void lease(long id, Optional<StoredLease> before, Optional<StoredLease> after) {
    boolean isCheckpoint =
        before.map(StoredLease::ttlSeconds).equals(after.map(StoredLease::ttlSeconds));
    if (!isCheckpoint) {
      add(new Item.Lease(id, before, after));
    }
  }

  void meta(Bytes key, Optional<Bytes> before, Bytes after) {
    add(new Item.Meta(key, before, after));
  }

  private void add(Item item) {
    if (enabled) {
      unstamped.add(item);
    } else {
      skipped = true;
    }
  }

  /** Gives the changes since the last call their revision, which a command's end decides. */
  void stamp(long revision) {
    if (skipped || !unstamped.isEmpty()) {
      append(revision);
    }
  }

  private synchronized void append(long revision) {
    if (skipped) {
      startRevision = revision;
      skipped = false;
    }
    for (Item item : unstamped) {
      entries.addLast(new Entry(revision, item));
      bytes += bytesOf(item);
    }
    unstamped.clear();
    while (bytes > MAX_BYTES) {
      var dropped = entries.removeFirst();
      bytes -= bytesOf(dropped.item);
      startRevision = dropped.revision;
    }
  }

  private static long bytesOf(Item item) {
    return item instanceof Item.Meta meta
        ? (long) ENTRY_BYTES + meta.after.length() + meta.before.map(Bytes::length).orElse(0)
        : ENTRY_BYTES;
  }

  /** The entries from a revision on. They may be newer than the view that the caller holds. */
  public synchronized Excerpt from(long revision) {
    var found = entries.reversed().stream().takeWhile(entry -> entry.revision >= revision).toList();
    return new Excerpt(startRevision, found.reversed());
  }
}
