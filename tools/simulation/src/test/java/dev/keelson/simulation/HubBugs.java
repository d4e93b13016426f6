package dev.keelson.simulation;

import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.state.apply.ChangeListener;
import dev.keelson.server.state.watch.StoreHistory;
import dev.keelson.server.state.watch.WatchHistory;
import dev.keelson.server.state.watch.WatchWorkers;
import dev.keelson.storage.mvcc.AppliedChange;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.ChangeLog;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.Revision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Watch hubs with one wrong part: mutants 43 to 50 of docs/internals/testing.md. */
final class HubBugs {
  private static final AppliedChange.Previous UNREAD = new AppliedChange.Previous.Unread(0);
  private static final long NEVER = -1;

  private HubBugs() {}

  /** Replaces a member's hub by another that has no watchers yet. */
  static ServiceDependencies plant(
      MemberLife by,
      ServiceDependencies sound,
      UnaryOperator<WatchHistory> history,
      UnaryOperator<ChangeListener> listener) {
    var store = by.core().store();
    var workers =
        new WatchWorkers(
            history.apply(new StoreHistory(store)),
            by.member().tuning().watch(),
            by.clock(),
            by.id(),
            by.member().config().timing().watchProgressMillis(),
            by::failed,
            new SimulatedWorkers(by));
    store.listen(listener.apply(workers.hub()));
    return new ServiceDependencies(
        sound.identity(),
        sound.replica(),
        sound.views(),
        sound.revision(),
        sound.members(),
        sound.compaction(),
        sound.store(),
        sound.leadership(),
        sound.quota(),
        sound.alarms(),
        sound.version(),
        sound.quotas(),
        sound.joined(),
        sound.failure(),
        sound.reconfiguration(),
        workers.hub(),
        sound.clock(),
        sound.monitoring(),
        sound.leases(),
        sound.auth());
  }

  /** Reads the store through wrong views. */
  private record MistakenHistory(WatchHistory sound, UnaryOperator<WatchHistory.View> views)
      implements WatchHistory {
    @Override
    public long revision() {
      return sound.revision();
    }

    @Override
    public View open() {
      return views.apply(sound.open());
    }
  }

  private static class AlteredView implements WatchHistory.View {
    final WatchHistory.View sound;

    AlteredView(WatchHistory.View sound) {
      this.sound = sound;
    }

    @Override
    public long revision() {
      return sound.revision();
    }

    @Override
    public long compactRevision() {
      return sound.compactRevision();
    }

    @Override
    public ChangeLog changes(Revision from, long to) {
      return sound.changes(from, to);
    }

    @Override
    public Optional<KeyValue> before(Change change) {
      return sound.before(change);
    }

    @Override
    public void close() {
      sound.close();
    }
  }

  /** 43: a watcher that catches up counts as up to date one revision early. */
  static WatchHistory endsOneEarly(WatchHistory sound) {
    return new MistakenHistory(
        sound,
        view ->
            new AlteredView(view) {
              @Override
              public ChangeLog changes(Revision from, long to) {
                return view.changes(from, to - 1);
              }
            });
  }

  /** 44: catch-up reads the state before the watcher registered, up to the present revision. */
  static WatchHistory readsAnEarlierState(WatchHistory sound) {
    var earlier = new EarlierStates();
    return new MistakenHistory(sound, earlier::view);
  }

  private static final class EarlierStates {
    private long revision = Long.MAX_VALUE;

    WatchHistory.View view(WatchHistory.View now) {
      long before = Math.min(revision, now.revision());
      revision = now.revision();
      return new AlteredView(now) {
        @Override
        public ChangeLog changes(Revision from, long to) {
          return now.changes(from, Math.min(to, before));
        }
      };
    }
  }

  /** 48: catch-up does not notice that a compaction has overtaken the watcher. */
  static WatchHistory seesNoCompaction(WatchHistory sound) {
    return new MistakenHistory(
        sound,
        view ->
            new AlteredView(view) {
              @Override
              public long compactRevision() {
                return NEVER;
              }

              @Override
              public ChangeLog changes(Revision from, long to) {
                return view.changes(Math.max(from.main(), view.compactRevision()), to);
              }
            });
  }

  /** 50: the previous value of a change is read one revision too early. */
  static WatchHistory readsTooFarBack(WatchHistory sound) {
    return new MistakenHistory(
        sound,
        view ->
            new AlteredView(view) {
              @Override
              public Optional<KeyValue> before(Change change) {
                var revision = new Revision(change.revision().main() - 1, change.revision().sub());
                return view.before(
                    switch (change) {
                      case Change.Put(_, var kv) -> new Change.Put(revision, kv);
                      case Change.Delete(_, var key) -> new Change.Delete(revision, key);
                    });
              }
            });
  }

  /** Removes the previous values from changes, so that the hub must read them. */
  static ChangeListener withoutPrevious(ChangeListener hub) {
    return new AlteredChanges(
        hub,
        changes ->
            changes.stream().map(applied -> new AppliedChange(applied.change(), UNREAD)).toList());
  }

  /** 49: the last change of a revision is delivered among those of the next. */
  static ChangeListener mixesRevisions(ChangeListener hub) {
    return new AlteredChanges(hub, HubBugs::mixed);
  }

  private static List<AppliedChange> mixed(List<AppliedChange> changes) {
    var mixed = new ArrayList<>(changes);
    for (int i = 1; i + 1 < mixed.size(); i++) {
      long main = mainOf(mixed.get(i));
      if (mainOf(mixed.get(i - 1)) == main && mainOf(mixed.get(i + 1)) > main) {
        Collections.swap(mixed, i, i + 1);
      }
    }
    return mixed;
  }

  private static long mainOf(AppliedChange applied) {
    return applied.change().revision().main();
  }

  private record AlteredChanges(ChangeListener hub, UnaryOperator<List<AppliedChange>> altered)
      implements ChangeListener {
    @Override
    public void committed(List<AppliedChange> changes) {
      hub.committed(altered.apply(changes));
    }

    @Override
    public void replaced(long revision) {
      hub.replaced(revision);
    }
  }
}
