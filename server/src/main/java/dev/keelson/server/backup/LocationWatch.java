package dev.keelson.server.backup;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.backup.PartHead;
import dev.keelson.api.timeline.LogPoint;
import dev.keelson.server.state.timeline.StoreTimeline;
import dev.keelson.server.state.timeline.StoreTimeline.Relation;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A follower's view of a shared location. It notices when the leader's changes do not arrive there,
 * as when the leader's volume is not mounted. Used by one thread, except for {@link
 * #stalledSeconds}.
 */
final class LocationWatch {
  /** The leader has this many intervals of changes to save one. */
  private static final int PATIENCE = 3;

  /** A writer adds a part each minute, even if nothing has changed. */
  private static final long LONGEST_SILENCE_NANOS = TimeUnit.MINUTES.toNanos(3);

  private final ChangeStream.Context context;
  private final Map<Writer, Tail> tails = new HashMap<>();
  private Set<String> foreign = Set.of();
  private Optional<Look> previous = Optional.empty();
  private boolean hasJoined;
  private volatile OptionalLong stalledSinceNanos = OptionalLong.empty();

  private record Writer(String stream, long disk) {}

  private record Look(long revision, long nanos) {}

  /** A saved point that the store has not reached, and must have once it has caught up. */
  private record Awaited(LogPoint point, BooleanSupplier hasCaughtUp) {}

  /** The end of what one member has written to a stream. */
  private final class Tail {
    ChangesFile file;
    long offset;
    PartHead head = PartHead.getDefaultInstance();
    long grewNanos = context.source().clock().nanoTime();

    /** Clusters that were started from copies of the same disks have the same writers. */
    boolean isOwn = true;

    Optional<Awaited> awaited = Optional.empty();

    Tail(ChangesFile file) {
      this.file = file;
    }

    void read(ChangesFile last, long bytes) throws IOException {
      if (!last.equals(file) || bytes < offset) {
        file = last;
        offset = 0;
      }
      if (bytes > offset) {
        for (var found : PartReader.heads(context.place(), file, offset)) {
          head = found.head();
          offset = found.end();
          grewNanos = context.source().clock().nanoTime();
        }
      }
    }

    void judge() throws IOException {
      var due = awaited.filter(each -> each.hasCaughtUp.getAsBoolean());
      var store = context.store().read(StoreTimeline::of);
      if (due.isPresent()) {
        awaited = Optional.empty();
        isOwn = hasPoint(store, due.get().point);
      }
      if (!head.hasPoint()) {
        return;
      }
      if (store.relationOf(head.getPoint()) != Relation.AHEAD) {
        isOwn = hasPoint(store, head.getPoint());
      } else if (isOwn && awaited.isEmpty()) {
        awaited = Optional.of(new Awaited(head.getPoint(), context.source().barriers().get()));
      }
    }
  }

  LocationWatch(ChangeStream.Context context) {
    this.context = context;
  }

  private static boolean hasPoint(StoreTimeline store, LogPoint point) {
    var relation = store.relationOf(point);
    return (relation == Relation.INCLUDED || relation == Relation.UNKNOWN)
        && !store.precedesOrigin(point);
  }

  /** Forgets what was seen, because this member does the saving now. */
  void reset() {
    hasJoined = true;
    previous = Optional.empty();
    stalledSinceNanos = OptionalLong.empty();
  }

  /** For how long the location has lacked changes; 0 while it has them. */
  double stalledSeconds() {
    var since = stalledSinceNanos;
    return since.isEmpty() ? 0 : (context.source().clock().nanoTime() - since.getAsLong()) / 1e9;
  }

  /** Whether the stream is known to be of another cluster. */
  boolean isForeign(String stream) {
    return foreign.contains(stream);
  }

  /** A revision up to which the location has all changes; empty if it has none of this cluster. */
  OptionalLong savedRevision() throws IOException {
    return ownTails().stream().mapToLong(tail -> tail.file.after()).max();
  }

  void look() throws IOException {
    long now = context.source().clock().nanoTime();
    long patience = TimeUnit.SECONDS.toNanos(PATIENCE * context.place().pace().changesSeconds());
    long revision = context.store().read(StoreContent::revision);
    var own = ownTails();
    hasJoined |= context.source().followsInTerm().getAsLong() != 0;
    if (!hasJoined && revision <= 1) {
      return; // An empty store does not list the members, so their files cannot be recognized.
    }
    if (previous.isPresent()) {
      var last = previous.get();
      if (now - last.nanos < patience) {
        return;
      }
      if (own.stream()
          .anyMatch(
              tail ->
                  tail.head.getRevision() >= last.revision
                      && now - tail.grewNanos <= LONGEST_SILENCE_NANOS)) {
        stalledSinceNanos = OptionalLong.empty();
      } else if (stalledSinceNanos.isEmpty()) {
        stalledSinceNanos = OptionalLong.of(last.nanos);
      }
    }
    previous = Optional.of(new Look(revision, now));
  }

  private List<Tail> ownTails() throws IOException {
    var files = ChangesFile.list(context.place(), "");
    // An empty file, as a full disk leaves it, does not say which cluster it belongs to.
    files.values().removeIf(stored -> stored.bytes() <= 0);
    var lastFiles = new HashMap<Writer, ChangesFile>();
    var others = new HashSet<String>();
    for (ChangesFile file : files.keySet()) {
      others.add(file.stream());
      if (context.source().disks().isKnown(file.writer())) {
        lastFiles.put(new Writer(file.stream(), file.writer()), file);
      }
    }
    tails.keySet().retainAll(lastFiles.keySet());
    for (var last : lastFiles.entrySet()) {
      var tail = tails.computeIfAbsent(last.getKey(), unused -> new Tail(last.getValue()));
      try {
        tail.read(last.getValue(), requireNonNull(files.get(last.getValue())).bytes());
      } catch (NoSuchFileException ignored) {
        // The leader has just deleted it.
      }
      tail.judge();
    }
    var own = tails.values().stream().filter(tail -> tail.isOwn).toList();
    own.forEach(tail -> others.remove(tail.file.stream()));
    foreign = others;
    return own;
  }
}
