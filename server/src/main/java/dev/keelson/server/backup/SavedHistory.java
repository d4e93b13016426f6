package dev.keelson.server.backup;

import dev.keelson.etcd.store.StoredChange;
import dev.keelson.server.backup.SavedStream.Moment;
import dev.keelson.server.support.age.IdentityException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Streams that continue each other, possibly with gaps between them. A cluster that was restored to
 * an earlier revision, or that started empty, gives the same revisions to other changes and so has
 * another history. Such clusters can have the same id, so the files themselves are compared.
 */
final class SavedHistory {
  /** A writer that lost changes begins its next stream at once; backups alone are further apart. */
  private static final long SUCCESSION_SECONDS = 3_600;

  private static final int COMPARED_CHANGES = 100_000;

  /** In the order of their beginnings. */
  private final List<SavedStream> streams = new ArrayList<>();

  /** How well a stream is known to continue a history, the weakest first. */
  private enum Link {
    NONE,
    PLAUSIBLE,
    SAME_CHANGES,
    SAME_WRITER
  }

  /**
   * The histories of a location.
   *
   * @param histories each has a backup; the one that was written last comes first
   * @param orphans streams without a backup that continue no history
   */
  record All(List<SavedHistory> histories, List<SavedStream> orphans) {}

  private SavedHistory() {}

  static All find(OpenBackup.Opener opener) throws IOException {
    var begins = new HashMap<SavedStream, Moment>();
    var streams = new ArrayList<>(SavedStream.all(opener.place(), opener.reading()));
    for (SavedStream stream : streams) {
      begins.put(stream, stream.begin());
    }
    streams.sort(
        Comparator.comparing(
            begins::get,
            Comparator.comparingLong(Moment::beforeEpochSeconds)
                .thenComparingLong(Moment::revision)));
    var histories = new ArrayList<SavedHistory>();
    var orphans = new ArrayList<SavedStream>();
    for (SavedStream stream : streams) {
      var best = new SavedHistory();
      var bestLink = Link.NONE;
      for (SavedHistory history : histories.reversed()) {
        var link = history.linkOf(stream, opener);
        if (link.compareTo(bestLink) > 0) {
          best = history;
          bestLink = link;
        }
      }
      if (bestLink == Link.NONE && stream.backups().isEmpty()) {
        orphans.add(stream);
        continue;
      }
      best.streams.add(stream);
      if (bestLink == Link.NONE) {
        histories.add(best);
      }
    }
    var ends = new HashMap<SavedHistory, Long>();
    for (SavedHistory history : histories) {
      ends.put(history, history.end().beforeEpochSeconds());
    }
    histories.sort(Comparator.comparing(ends::get));
    return new All(List.copyOf(histories.reversed()), orphans);
  }

  private Link linkOf(SavedStream next, OpenBackup.Opener opener) throws IOException {
    var begin = next.begin();
    var end = end();
    boolean overlaps = begin.revision() < end.revision();
    boolean sameWriter =
        streams.stream().anyMatch(own -> !Collections.disjoint(own.writers(), next.writers()));
    if (!overlaps && sameWriter) {
      return Link.SAME_WRITER;
    }
    if (next.backups().isEmpty()) {
      return overlaps ? Link.NONE : Link.PLAUSIBLE;
    }
    if (overlaps && (goesBack(end, begin, 1) || goesBack(end, next.end(), 0))) {
      return Link.NONE;
    }
    var comparison = new Comparison(end.revision());
    try {
      comparison.run(newestFirst(), next, opener);
    } catch (IdentityException ignored) {
      // After a change of keys, one key must be enough for the backups that it can read.
    }
    if (comparison.conflict) {
      return Link.NONE;
    }
    if (overlaps) {
      long common = Math.min(end.revision(), next.end().revision());
      return comparison.lastEqual == common ? Link.SAME_CHANGES : Link.NONE;
    }
    if (comparison.lastEqual > 0) {
      return Link.SAME_CHANGES;
    }
    boolean soon = begin.beforeEpochSeconds() - end.beforeEpochSeconds() <= SUCCESSION_SECONDS;
    return soon && (end.revision() == 1 || comparison.mayBeCompacted) ? Link.PLAUSIBLE : Link.NONE;
  }

  /** Within one history, the revision never falls. */
  private static boolean goesBack(Moment earlier, Moment later, long seconds) {
    return later.revision() < earlier.revision()
        && later.beforeEpochSeconds() >= earlier.beforeEpochSeconds() + seconds;
  }

  /** Compares the last changes of a history with those that a stream has at their revisions. */
  private static final class Comparison {
    private final SequencedMap<Position, Integer> hashes = new LinkedHashMap<>();
    private final long revision;
    boolean conflict;
    long lastEqual;

    /** Whether the lack of common changes has an explanation. */
    boolean mayBeCompacted = true;

    private record Position(long main, long sub) {}

    Comparison(long revision) {
      this.revision = revision;
    }

    void run(List<SavedStream> history, SavedStream next, OpenBackup.Opener opener)
        throws IOException {
      for (SavedStream stream : history) {
        var last = opener.first(stream.backups().reversed(), unused -> {});
        if (last.isPresent()) {
          try (var backup = last.get()) {
            long unused = backup.changes(stream, revision, this::remember);
          }
          break;
        }
      }
      var first = opener.first(next.backups(), unused -> {});
      if (first.isPresent()) {
        try (var backup = first.get()) {
          mayBeCompacted = hashes.isEmpty() || backup.store().compactedRevision() >= revision;
          long unused = backup.changes(next, revision, this::compare);
        }
      }
    }

    private void remember(StoredChange change) {
      hashes.put(new Position(change.main(), change.sub()), hash(change));
      if (hashes.size() > COMPARED_CHANGES) {
        Map.Entry<Position, Integer> unused = hashes.pollFirstEntry();
      }
    }

    private void compare(StoredChange change) {
      Integer known = hashes.get(new Position(change.main(), change.sub()));
      if (known != null) {
        conflict |= known != hash(change);
        lastEqual = change.main();
      }
    }

    private static int hash(StoredChange change) {
      return change.keyValue().hashCode();
    }
  }

  /** The id of the oldest stream. */
  String id() {
    return streams.getFirst().id();
  }

  /** Any stream's id selects the history, so an id stays valid while its files exist. */
  boolean hasId(String id) {
    return streams.stream().anyMatch(stream -> stream.id().equals(id));
  }

  /** The streams, the one that reaches furthest first. */
  List<SavedStream> newestFirst() throws IOException {
    var ends = new HashMap<SavedStream, Moment>();
    for (SavedStream stream : streams) {
      ends.put(stream, stream.end());
    }
    return streams.stream()
        .sorted(Comparator.comparing(ends::get, Moment.BY_REVISION))
        .toList()
        .reversed();
  }

  Moment end() throws IOException {
    return newestFirst().getFirst().end();
  }

  /** One line for the operator, from the names and ends of the files. */
  String describe() throws IOException {
    var begin = streams.getFirst().begin();
    var end = end();
    return "%s: revisions %d to %d, %s to %s"
        .formatted(id(), begin.revision(), end.revision(), begin.time(), end.time());
  }
}
