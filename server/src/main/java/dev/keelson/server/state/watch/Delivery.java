package dev.keelson.server.state.watch;

import dev.keelson.api.status.EtcdError;
import java.util.List;

/** One message of a watch stream. */
public sealed interface Delivery {
  /** Approximate memory of a delivery beside its events. */
  int OVERHEAD_BYTES = 128;

  /** The watcher id in answers that concern the whole stream (W6, W28). */
  long WHOLE_STREAM = -1;

  /** Approximate memory while it waits. */
  default long bytes() {
    return OVERHEAD_BYTES;
  }

  /**
   * The watcher was created (W1, W5).
   *
   * @param revision of the header: none whose events are still to come
   */
  record Created(long watchId, long revision) implements Delivery {}

  /** The watcher was not created (W6). */
  record Refused(String reason, long revision) implements Delivery {}

  /** The client cancelled the watcher (W17). */
  record Canceled(long watchId, long revision) implements Delivery {}

  /** The watcher is cancelled, as its next revision was compacted (W24). */
  record Compacted(long watchId, long compactRevision) implements Delivery {}

  /** The watcher is cancelled, because its client may no longer read its keys (W7). */
  record Revoked(long watchId, EtcdError reason) implements Delivery {}

  /** All events up to the revision were sent (W26). */
  record Progress(long watchId, long revision) implements Delivery {}

  /**
   * All matching events of some revisions, none of them split (W12, W14).
   *
   * @param revision of the header: no later answer has events up to it
   * @param eventBytes on the wire
   */
  record Events(
      long watchId,
      long revision,
      List<WatchEvent> events,
      WatchSpec.Options options,
      long eventBytes)
      implements Delivery {
    static Events of(Watcher watcher, long revision, List<WatchEvent> events) {
      long bytes = 0;
      boolean previous = watcher.options.previous();
      for (var event : events) {
        bytes += event.size(previous);
      }
      return new Events(watcher.id, revision, events, watcher.options, bytes);
    }

    @Override
    public long bytes() {
      return OVERHEAD_BYTES + eventBytes;
    }
  }

  /**
   * All matching events of one revision that is too large for memory. The outlet reads them from
   * the store as it sends them.
   */
  record LargeRevision(
      long watchId, long revision, WatchSpec.Options options, RevisionEvents events)
      implements Delivery {}
}
