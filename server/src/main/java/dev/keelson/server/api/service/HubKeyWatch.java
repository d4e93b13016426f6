package dev.keelson.server.api.service;

import dev.keelson.server.api.call.CallScope;
import dev.keelson.server.state.watch.WatchHub;
import dev.keelson.server.state.watch.WatchListener;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.List;

/** Follows keys as every watcher does. Thread-safe. */
public record HubKeyWatch(WatchHub hub) implements KeyWatch {
  @Override
  public Registration follow(CallScope call, KeyRange range, long fromRevision, Listener listener) {
    call.endThrough(hub::afterQueuedRequests);
    var watching = hub.watch(range, fromRevision, new Told(listener));
    return watching::close;
  }

  record Told(Listener listener) implements WatchListener {
    @Override
    public void changed(List<Change> changes) {
      listener.changed(changes);
    }

    @Override
    public void compacted(long compactRevision) {
      if (compactRevision == 0) {
        listener.unreadable();
      } else {
        listener.lost();
      }
    }

    @Override
    public void refused(String reason) {
      listener.refused(reason);
    }
  }
}
