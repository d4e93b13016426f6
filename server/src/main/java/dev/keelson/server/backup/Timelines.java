package dev.keelson.server.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * The timelines of a location and its folders. Every reader of backups, and the writer, group the
 * files by this class. It reads only the heads of a few files, and needs no key.
 *
 * @param orphans streams of earlier releases that have no backup and continue no timeline
 */
record Timelines(BackupPlace place, List<Timeline> all, List<SavedStream> orphans) {
  static Timelines read(BackupPlace place, ReadListener reading) throws IOException {
    return read(place, reading, unused -> false);
  }

  /** The same; an unreadable file is an error if one of these writers has written it. */
  static Timelines read(BackupPlace place, ReadListener reading, LongPredicate mustRead)
      throws IOException {
    var streams = new ArrayList<SavedStream>();
    for (BackupPlace part : BackupFolder.andFolders(place)) {
      streams.addAll(SavedStream.all(part, reading));
    }
    for (SavedStream stream : streams) {
      stream.identify(mustRead);
    }
    streams.sort(
        Comparator.comparingLong(Timelines::firstRevision)
            .thenComparingInt(stream -> stream.identity().getStreamNumber()));
    var found = new Timelines(place, new ArrayList<>(), new ArrayList<>());
    for (SavedStream stream : streams) {
      found.add(stream);
    }
    return found;
  }

  private static long firstRevision(SavedStream stream) {
    return stream.backups().isEmpty()
        ? stream.changes().getFirst().after()
        : stream.backups().getFirst().revision();
  }

  private void add(SavedStream stream) throws IOException {
    String id = Timeline.idOf(stream);
    var timeline = find(id);
    // A writer that was killed can leave a file without a part, which shows nothing.
    boolean isBlank = isOrphan(stream) && stream.end().beforeEpochSeconds() == 0;
    if (timeline.isEmpty() && id.equals(stream.id()) && !isBlank) {
      timeline = predecessorOf(stream);
    }
    if (timeline.isEmpty() && isOrphan(stream)) {
      orphans.add(stream);
      return;
    }
    if (timeline.isEmpty()) {
      timeline = Optional.of(new Timeline());
      all.add(timeline.get());
    }
    timeline.get().add(stream);
  }

  /** Nothing in such a stream shows whose it is. */
  static boolean isOrphan(SavedStream stream) {
    return stream.backups().isEmpty() && !stream.identity().hasTimeline();
  }

  /**
   * Earlier releases record only the data directory that wrote a file. Their stream continues one
   * that the same directory wrote before it. Changes without a backup may continue any earlier
   * stream of such a release: nothing is restored from them, and they show that the newest state is
   * missing.
   */
  private Optional<Timeline> predecessorOf(SavedStream next) throws IOException {
    for (Timeline timeline : all.reversed()) {
      boolean isOfEarlierRelease = timeline.info().getId().isEmpty() && !timeline.isUnidentified();
      if ((next.isBlank() && !isOrphan(next) && !isOfEarlierRelease)
          || (timeline.isUnidentified() && next.identity().hasTimeline())) {
        continue;
      }
      boolean isRelated =
          (isOrphan(next) && timeline.info().getId().isEmpty())
              || timeline.streams().stream().anyMatch(next::sharesWriterWith);
      if (isRelated && timeline.end().revision() <= firstRevision(next)) {
        return Optional.of(timeline);
      }
    }
    return Optional.empty();
  }

  Optional<Timeline> find(String id) {
    return all.stream().filter(timeline -> timeline.hasId(id)).findFirst();
  }

  /** Whether anything can be restored from the timeline of a stream. */
  boolean hasBackupsIn(String streamId) {
    return find(streamId).stream()
        .flatMap(timeline -> timeline.streams().stream())
        .anyMatch(stream -> !stream.backups().isEmpty());
  }

  /** The backups without a recorded timeline that may be the continuation of this one. */
  List<Timeline> unidentifiedAfter(Timeline timeline) throws IOException {
    var found = new ArrayList<Timeline>();
    for (Timeline other : all) {
      if (other.streams().getFirst().isBlank()
          && !other.equals(timeline)
          && !other.hasId(timeline.info().getParent())
          && other.end().revision() >= timeline.end().revision()) {
        found.add(other);
      }
    }
    return found;
  }

  /** Empty if the location does not hold it. */
  Optional<Timeline> parentOf(Timeline child) {
    return find(child.info().getParent()).filter(parent -> !parent.equals(child));
  }

  /**
   * The only timeline that a request can mean.
   *
   * @throws IOException that lists the choices otherwise
   */
  Timeline select(Optional<String> id, Wanted wanted) throws IOException {
    if (all.isEmpty()) {
      throw new IOException("there are no backups in " + place);
    }
    var meant = new ArrayList<Timeline>();
    for (Timeline timeline : all) {
      if (id.isPresent() ? timeline.hasId(id.get()) : all.size() == 1 || timeline.mayMean(wanted)) {
        meant.add(timeline);
      }
    }
    // The target may be in a parent whose backups were deleted.
    boolean lacksParent =
        all.stream()
            .anyMatch(each -> !each.info().getParent().isEmpty() && parentOf(each).isEmpty());
    if (meant.size() == 1 && (id.isPresent() || all.size() == 1 || !lacksParent)) {
      return meant.getFirst();
    }
    throw choose(
        id.map(unknown -> "has no timeline " + unknown)
            .orElse("holds " + all.size() + " different timelines"));
  }

  /** A refusal that lists the timelines. */
  IOException choose(String reason) throws IOException {
    return new IOException(
        "%s %s; select one with --timeline=ID:\n  %s"
            .formatted(place, reason, String.join("\n  ", tree())));
  }

  /** A line for each timeline, indented below its parent. */
  List<String> tree() throws IOException {
    var lines = new LinkedHashMap<Timeline, String>();
    for (Timeline timeline : all) {
      if (parentOf(timeline).isEmpty()) {
        draw(timeline, "", lines);
      }
    }
    for (Timeline timeline : all) { // only files that were edited can form a cycle
      draw(timeline, "", lines);
    }
    return List.copyOf(lines.values());
  }

  private void draw(Timeline timeline, String branch, Map<Timeline, String> lines)
      throws IOException {
    if (lines.putIfAbsent(timeline, branch + timeline.describe()) != null) {
      return;
    }
    var children =
        all.stream().filter(child -> parentOf(child).equals(Optional.of(timeline))).toList();
    String indent = branch.replace("|-- ", "|   ").replace("`-- ", "    ");
    for (Timeline child : children) {
      draw(child, indent + (child.equals(children.getLast()) ? "`-- " : "|-- "), lines);
    }
  }

  SavedTimeline summaryOf(Timeline timeline) throws IOException {
    return new SavedTimeline(
        timeline.id(),
        parentOf(timeline).map(Timeline::id),
        timeline.info().getClusterId(),
        timeline.folder(),
        timeline.describe(),
        timeline.isUnidentified());
  }
}
