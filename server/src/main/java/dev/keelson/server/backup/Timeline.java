package dev.keelson.server.backup;

import static java.util.stream.Collectors.joining;

import dev.keelson.api.backup.PartHead;
import dev.keelson.api.timeline.TimelineInfo;
import dev.keelson.server.backup.SavedStream.Moment;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The streams of one timeline. There may be gaps between them. */
final class Timeline {
  /** In the order of their first revisions. */
  private final List<SavedStream> streams = new ArrayList<>();

  private final Set<String> ids = new LinkedHashSet<>();

  private record End(SavedStream stream, Moment moment, long index) {}

  /** The timeline that a stream names; that of an earlier release is named after the stream. */
  static String idOf(SavedStream stream) {
    return stream.identity().hasTimeline() ? stream.identity().getTimeline().getId() : stream.id();
  }

  void add(SavedStream stream) {
    streams.add(stream);
    ids.addAll(List.of(idOf(stream), stream.id()));
  }

  String id() {
    return idOf(streams.getFirst());
  }

  /** The ID of any stream selects the timeline too, as it did in earlier releases. */
  boolean hasId(String id) {
    return ids.contains(id);
  }

  /** Empty if only earlier releases have written it. */
  TimelineInfo info() {
    return streams.stream()
        .map(SavedStream::identity)
        .filter(PartHead::hasTimeline)
        .map(PartHead::getTimeline)
        .findFirst()
        .orElse(TimelineInfo.getDefaultInstance());
  }

  /** Whether it consists of full backups without a readable change file. */
  boolean isUnidentified() {
    return streams.stream().allMatch(SavedStream::isBlank);
  }

  List<SavedStream> streams() {
    return streams;
  }

  /** The streams, the one that reaches furthest first. */
  List<SavedStream> newestFirst() throws IOException {
    var ends = new ArrayList<End>();
    for (SavedStream stream : streams) {
      ends.add(new End(stream, stream.end(), stream.endIndex()));
    }
    long highest = ends.stream().mapToLong(end -> end.moment.revision()).max().orElseThrow();
    // Earlier releases record no index, which leaves only the time to order the states of a
    // revision.
    Comparator<End> withinRevision =
        ends.stream()
                .allMatch(
                    end ->
                        end.index > 0
                            || end.moment.beforeEpochSeconds() == 0
                            || end.moment.revision() < highest)
            ? Comparator.comparingLong(End::index)
                .thenComparing(end -> !end.stream.backups().isEmpty())
            : Comparator.comparingLong(end -> end.moment.beforeEpochSeconds());
    return ends.stream()
        .sorted(
            Comparator.<End>comparingLong(end -> end.moment.revision())
                .thenComparing(withinRevision)
                .thenComparingInt(end -> end.stream.identity().getStreamNumber()))
        .map(End::stream)
        .toList()
        .reversed();
  }

  Moment begin() throws IOException {
    return streams.getFirst().begin();
  }

  Moment end() throws IOException {
    return newestFirst().getFirst().end();
  }

  /** Whether the clock may have passed this time more than once. */
  boolean mayRepeat(Instant time) throws IOException {
    for (SavedStream stream : streams) {
      if (stream.mayRepeat(time.getEpochSecond())) {
        return true;
      }
    }
    return false;
  }

  /** Whether the cluster of this timeline can have had a state of its own at the target. */
  boolean mayMean(Wanted wanted) throws IOException {
    var info = info();
    return switch (wanted) {
      case Wanted.Newest() -> true;
      case Wanted.AtRevision(long revision) ->
          revision >= info.getForkRevision() + (beganAfterFork() ? 1 : 0)
              || revision >= begin().revision();
      case Wanted.AtTime(var time) ->
          time.getEpochSecond()
                  >= (info.getBeginEpochSeconds() > 0
                      ? info.getBeginEpochSeconds()
                      : begin().beforeEpochSeconds())
              || mayRepeat(time);
    };
  }

  /** Only its first change file shows that, and retention deletes that file in time. */
  private boolean beganAfterFork() {
    var first = streams.getFirst();
    return first.identity().getStreamNumber() == 1
        && first.changes().getFirst().number() == 1
        && first.changes().getFirst().after() > info().getForkRevision();
  }

  /** One line for the operator, from the names and ends of the files. */
  String describe() throws IOException {
    var begin = begin();
    var end = end();
    var origin = new ArrayList<>(List.of(origin()));
    if (info().getClusterId() != 0) {
      origin.add("cluster ID " + Long.toHexString(info().getClusterId()));
    }
    origin.add(streams.stream().map(SavedStream::id).collect(joining(" ", "streams ", "")));
    if (!folder().isEmpty()) {
      origin.add("in " + folder());
    }
    return "%s: revisions %d to %d, %s to %s (%s)"
        .formatted(
            id(),
            begin.revision(),
            end.revision(),
            timeOf(begin),
            timeOf(end),
            String.join(", ", origin));
  }

  /** The name of an empty change file has a revision, but no time. */
  private static String timeOf(Moment moment) {
    return moment.beforeEpochSeconds() == 0 ? "unknown" : moment.time().toString();
  }

  private String origin() {
    long fork = info().getForkRevision();
    return switch (info().getCause()) {
      case BOOTSTRAP -> "new cluster";
      case RESTORE -> "restored from revision " + fork;
      case TAKEOVER -> "taken over from etcd";
      case RECOVERY -> "forced recovery" + (fork > 0 ? " after revision " + fork : "");
      case DISK_COPY ->
          "split from its parent by a disk copy" + (fork > 0 ? " after revision " + fork : "");
      case UNVERIFIED -> "may not continue its parent";
      case UNKNOWN, UNRECOGNIZED ->
          "started by an earlier release"
              + (isUnidentified() ? ", or its change files are missing or unreadable" : "");
    };
  }

  /** Empty for the location itself. */
  String folder() {
    return streams.getFirst().place() instanceof BackupFolder folder ? folder.name() : "";
  }
}
