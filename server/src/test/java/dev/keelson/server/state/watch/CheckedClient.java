package dev.keelson.server.state.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.AppliedChange;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import java.util.ArrayList;
import java.util.List;

/** Compares everything that a client's watchers receive with the list of all changes. */
final class CheckedClient {
  final TestOutlet outlet;
  final List<Heard> heard = new ArrayList<>();
  private final WatchWorld world;
  private int created;

  /** A member ends the whole stream if a large revision is compacted before it was sent. */
  private boolean failed;

  CheckedClient(WatchWorld world) {
    this.world = world;
    this.outlet = world.openStream();
  }

  /** The expected and the received events of one watcher. */
  static final class Heard {
    final KeyRange range;
    final WatchSpec.Options options;
    long id = -1;
    long start;
    boolean canceled;

    /** Everything up to this revision was received, or had no matching event. */
    long told;

    /** The newest revision in an answer's header: many clients resume after it. */
    long named;

    Heard(KeyRange range, long start, WatchSpec.Options options) {
      this.range = range;
      this.start = start;
      this.options = options;
    }

    boolean isOpen() {
      return id >= 0 && !canceled;
    }
  }

  void create(KeyRange range, long start, WatchSpec.Options options) {
    heard.add(new Heard(range, start, options));
    outlet.create(0, range, start, options);
  }

  void check() {
    for (var delivery : outlet.drain()) {
      if (failed) {
        return;
      }
      switch (delivery) {
        case Delivery.Created(long id, long revision) -> {
          var watcher = heard.get(created++);
          watcher.id = id;
          watcher.start = watcher.start == 0 ? revision + 1 : watcher.start;
          watcher.told = watcher.start - 1;
          watcher.named = revision;
        }
        case Delivery.Refused refused -> throw new AssertionError(refused);
        case Delivery.Revoked revoked -> throw new AssertionError(revoked);
        case Delivery.Canceled(long id, _) -> watcher(id).canceled = true;
        case Delivery.Compacted(long id, long compactRevision) -> {
          var watcher = watcher(id);
          assertThat(watcher.told + 1).isLessThan(compactRevision);
          watcher.canceled = true;
        }
        case Delivery.Progress(long id, long revision) -> {
          for (var watcher : heard) {
            if (watcher.isOpen() && (id == Delivery.WHOLE_STREAM || id == watcher.id)) {
              assertThat(expected(watcher, watcher.told + 1, revision)).isEmpty();
              watcher.told = Math.max(watcher.told, revision);
              watcher.named = Math.max(watcher.named, revision);
            }
          }
        }
        case Delivery.Events events -> events(events, watcher(events.watchId()).options.previous());
        case Delivery.LargeRevision large -> large(large);
      }
    }
  }

  private void large(Delivery.LargeRevision large) {
    var events = new ArrayList<WatchEvent>();
    try {
      for (var cursor = large.events().cursor(); cursor.hasNext(); ) {
        events.addAll(cursor.nextEvents(100));
      }
    } catch (RevisionEvents.CompactedException e) {
      assertThat(world.store.compactRevision()).isGreaterThanOrEqualTo(large.revision());
      failed = true;
      return;
    }

    boolean previous =
        large.options().previous() && world.store.compactRevision() < large.revision();
    var options = watcher(large.watchId()).options;
    assertThat(events).allMatch(event -> event.revision() == large.revision());
    events(new Delivery.Events(large.watchId(), large.revision(), events, options, 0), previous);
  }

  private void events(Delivery.Events events, boolean previous) {
    var watcher = watcher(events.watchId());
    assertThat(watcher.canceled).isFalse();
    var changes = events.events().stream().map(WatchEvent::change).toList();
    long last = changes.getLast().revision().main();
    assertThat(changes).isEqualTo(expected(watcher, watcher.told + 1, last));
    assertThat(changes.getFirst().revision().main()).isGreaterThan(watcher.named);
    assertThat(events.revision()).isGreaterThanOrEqualTo(last);
    watcher.named = events.revision();
    for (var event : events.events()) {
      checkPrevious(event, previous);
    }
    watcher.told = last;
  }

  private void checkPrevious(WatchEvent event, boolean previous) {
    var wire = TestOutlet.decode(event.encoded(previous));
    if (wire.hasPrevKv()) {
      assertThat(previous).isTrue();
      var before = valueBefore(event.change());
      assertThat(wire.getPrevKv().getValue().toByteArray()).isEqualTo(before.toArray());
    } else if (previous && world.store.compactRevision() < event.revision()) {
      boolean created = wire.getKv().getCreateRevision() == event.revision();
      assertThat(created || !existedBefore(event.change())).as("prev_kv is absent").isTrue();
    }
  }

  private boolean existedBefore(Change change) {
    var query =
        RangeQuery.all(new KeyRange.Single(change.key()))
            .withRevision(change.revision().main() - 1);
    try (var view = world.store.openView()) {
      return view.range(query) instanceof RangeOutcome.Found found && found.count() > 0;
    }
  }

  private Bytes valueBefore(Change change) {
    Bytes value = Bytes.EMPTY;
    for (var applied : world.all) {
      if (applied.change().revision().main() < change.revision().main()
          && applied.change().key().equals(change.key())) {
        value = applied.change() instanceof Change.Put(_, var kv) ? kv.value() : Bytes.EMPTY;
      }
    }
    return value;
  }

  void checkComplete() {
    for (var watcher : heard) {
      if (watcher.isOpen() && !outlet.evicted && !failed) {
        assertThat(expected(watcher, watcher.told + 1, Long.MAX_VALUE)).isEmpty();
      }
    }
  }

  private Heard watcher(long id) {
    return heard.stream().filter(one -> one.id == id).findFirst().orElseThrow();
  }

  private List<Change> expected(Heard watcher, long from, long to) {
    return world.all.stream()
        .map(AppliedChange::change)
        .filter(change -> change.revision().main() >= Math.max(from, watcher.start))
        .filter(change -> change.revision().main() <= to)
        .filter(change -> watcher.range.contains(change.key()))
        .filter(
            change ->
                change instanceof Change.Put ? watcher.options.puts() : watcher.options.deletes())
        .toList();
  }
}
