package dev.keelson.server.state.watch;

import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.ChangeLog;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.Revision;
import dev.keelson.storage.mvcc.StoreView;
import java.util.Optional;

/** Reads history from the store in use. */
public record StoreHistory(LiveStore store) implements WatchHistory {
  @Override
  public long revision() {
    return store.current().revision();
  }

  @Override
  public long compactRevision() {
    return store.current().compactRevision();
  }

  @Override
  public View open() {
    var held = store.hold();
    return new HeldHistory(held, held.store().openView());
  }

  private record HeldHistory(LiveStore.Hold held, StoreView view) implements View {
    @Override
    public long revision() {
      return view.revision();
    }

    @Override
    public long compactRevision() {
      return view.compactRevision();
    }

    @Override
    public ChangeLog changes(Revision from, long to) {
      return view.changes(from, to);
    }

    @Override
    public Optional<KeyValue> before(Change change) {
      return view.before(change);
    }

    @Override
    public void close() {
      view.close();
      held.close();
    }
  }
}
