package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;

/** Repeats the compactions of the source, of which a watch reports nothing. Used by one thread. */
final class Compactions {
  private final Cluster source;
  private final Cluster target;

  /** The source was last seen to have this revision, and the target has no older ones. */
  private long oldest = 1;

  Compactions(Cluster source, Cluster target) {
    this.source = source;
    this.target = target;
  }

  /**
   * Costs the source one read of a single key, and some dozens after a compaction.
   *
   * @param reached the target's revision
   */
  void copy(long reached) throws InterruptedException {
    if (oldest >= reached || Calls.hasRevision(source, oldest)) {
      return;
    }
    long compacted = oldest;
    long kept = reached; // or the source has compacted even more, which a later call copies
    while (kept - compacted > 1) {
      long middle = (compacted + kept) >>> 1;
      if (Calls.hasRevision(source, middle)) {
        kept = middle;
      } else {
        compacted = middle;
      }
    }
    try {
      var request = CompactionRequest.newBuilder().setRevision(kept).build();
      var _ = Calls.await(target.change(KVGrpc.getCompactMethod(), request));
    } catch (CallFailedException e) {
      if (!e.isCompacted()) {
        throw e;
      }
    }
    oldest = kept;
  }
}
