package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The latest creations and deletions of keys, which carry a count from one revision to another. The
 * apply thread adds them before it publishes their revision, and any thread reads them. They are
 * packed into a few arrays, so that the garbage collector does not trace them.
 */
final class CreationLog {
  /** Keys are stored up to this length, which keeps their order relative to all shorter keys. */
  static final int KEY_BYTES = 512;

  private static final int CHUNKS = 64;

  /** Each page of a list searches the log again. */
  private static final int MAX_SEARCHED_BYTES = 256 << 10;

  private static final int HEADER_BYTES = Long.BYTES + Byte.BYTES + Short.BYTES;

  private final int chunkBytes;

  // Guarded by this. The written part of a chunk never changes.
  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
  private long droppedRevision;

  private static final class Chunk {
    final ByteBuffer entries;
    long lastRevision;

    Chunk(int bytes) {
      entries = ByteBuffer.allocate(bytes);
    }
  }

  /** Receives 1 for a creation and -1 for a deletion. */
  interface Visitor {
    void visit(long revision, Bytes key, int delta);
  }

  /**
   * A part of the log.
   *
   * @param since all changes of later revisions are known
   */
  record Excerpt(long since, List<ByteBuffer> chunks) {
    /** Visits the changes of the revisions {@code (after, upTo]}. Call it only once. */
    void forEach(long after, long upTo, Visitor visitor) {
      for (var chunk : chunks) {
        while (chunk.hasRemaining()) {
          long revision = chunk.getLong();
          int delta = chunk.get();
          int length = chunk.getShort();
          if (revision > upTo) {
            return;
          }
          if (revision > after) {
            int at = chunk.arrayOffset() + chunk.position();
            visitor.visit(revision, Bytes.wrap(chunk.array(), at, length), delta);
          }
          chunk.position(chunk.position() + length);
        }
      }
    }
  }

  /** An empty log of a store that is at this revision. */
  CreationLog(long revision, long maxBytes) {
    this.droppedRevision = revision;
    this.chunkBytes = Math.toIntExact(maxBytes / CHUNKS);
  }

  synchronized void add(long revision, Bytes key, int delta) {
    int length = Math.min(key.length(), KEY_BYTES);
    if (chunks.isEmpty() || chunks.getLast().entries.remaining() < HEADER_BYTES + length) {
      if (chunks.size() == CHUNKS) {
        droppedRevision = chunks.removeFirst().lastRevision;
      }
      chunks.addLast(new Chunk(Math.max(chunkBytes, HEADER_BYTES + length)));
    }
    var chunk = chunks.getLast();
    chunk.lastRevision = revision;
    chunk.entries.putLong(revision).put((byte) delta).putShort((short) length);
    chunk.entries.put(key.backingArray(), key.backingOffset(), length);
  }

  /** All changes of later revisions are known. */
  synchronized long since() {
    return droppedRevision;
  }

  /** At least the changes after this revision, as far as they are known. */
  synchronized Excerpt after(long revision) {
    var wanted = new ArrayList<ByteBuffer>();
    for (var chunk : chunks) {
      if (chunk.lastRevision > revision) {
        wanted.add(chunk.entries.duplicate().flip());
      }
    }
    return new Excerpt(droppedRevision, wanted);
  }

  /**
   * The keys within bounds that the revisions {@code (after, upTo]} deleted; empty if they are not
   * known exactly, or would take long to find.
   */
  Optional<NavigableSet<Bytes>> deleted(ScanBounds bounds, long after, long upTo) {
    var changes = after(after);
    if (changes.since > after || (long) changes.chunks.size() * chunkBytes > MAX_SEARCHED_BYTES) {
      return Optional.empty();
    }
    NavigableSet<Bytes> keys = new TreeSet<>();
    changes.forEach(
        after,
        upTo,
        (revision, key, delta) -> {
          if (delta < 0 && (key.length() == KEY_BYTES || bounds.contains(key))) {
            keys.add(key);
          }
        });
    return keys.stream().anyMatch(key -> key.length() == KEY_BYTES)
        ? Optional.empty()
        : Optional.of(keys);
  }
}
