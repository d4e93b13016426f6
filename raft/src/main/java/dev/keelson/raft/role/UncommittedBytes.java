package dev.keelson.raft.role;

import java.util.ArrayDeque;

/** The payload that this leader has appended and no quorum holds yet; bounded. */
final class UncommittedBytes {
  private record Batch(long lastIndex, long bytes) {}

  private final long maxBytes;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private long bytes;

  UncommittedBytes(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Whether a proposal fits beside the uncommitted bytes and the proposals accepted just before it.
   * One that is larger than the whole bound is accepted when almost nothing else is uncommitted: a
   * busy leader always has a little.
   */
  boolean hasRoomFor(long acceptedBytes, long proposalBytes) {
    long before = bytes + acceptedBytes;
    return proposalBytes > maxBytes ? before <= maxBytes / 64 : before + proposalBytes <= maxBytes;
  }

  void appended(long lastIndex, long more) {
    batches.addLast(new Batch(lastIndex, more));
    bytes += more;
  }

  void committed(long index) {
    while (!batches.isEmpty() && batches.getFirst().lastIndex() <= index) {
      bytes -= batches.removeFirst().bytes();
    }
  }
}
