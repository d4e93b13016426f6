package dev.keelson.server.backup;

import dev.keelson.server.backup.Replay.Doubt;
import dev.keelson.server.backup.SavedStream.Moment;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Which states can be restored from a location, and what is wrong with it. Reads every file. */
public final class Coverage {
  private final OpenBackup.Opener opener;
  private final boolean thorough;
  private final List<History> histories = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();
  private List<String> tree = List.of();

  /**
   * States without a gap: each revision between the first and the last.
   *
   * @param backups from which a restore can begin
   */
  public record Span(
      long firstRevision, long lastRevision, Instant firstTime, Instant lastTime, int backups) {
    private static Span of(Moment first, Moment last, int backups) {
      return new Span(first.revision(), last.revision(), first.time(), last.time(), backups);
    }

    private Span joined(Span next) {
      return new Span(
          firstRevision,
          Math.max(lastRevision, next.lastRevision),
          firstTime,
          next.lastTime.isAfter(lastTime) ? next.lastTime : lastTime,
          backups + next.backups);
    }
  }

  /**
   * The restorable states of one timeline.
   *
   * @param spans the newest first
   */
  public record History(SavedTimeline timeline, List<Span> spans) {
    /** Selects it for a restore. */
    public String id() {
      return timeline.id();
    }
  }

  private Coverage(BackupPlace place, boolean thorough) {
    this.opener = new OpenBackup.Opener(place, Scratch.directory(), unused -> {});
    this.thorough = thorough;
  }

  /** Checks the checksums of all files, as a restore would. */
  public static Coverage of(BackupPlace place) throws IOException {
    return new Coverage(place, false).survey();
  }

  /** Also checks the structure and the history inside each backup. */
  public static Coverage verified(BackupPlace place) throws IOException {
    return new Coverage(place, true).survey();
  }

  /** The one that was written last comes first; empty if there is no backup. */
  public List<History> histories() {
    return List.copyOf(histories);
  }

  /** The spans of all histories, the newest first. */
  public List<Span> spans() {
    return histories.stream().flatMap(history -> history.spans.stream()).toList();
  }

  /** A line for each timeline, indented below its parent. */
  public List<String> tree() {
    return tree;
  }

  public List<Problem> problems() {
    return List.copyOf(problems);
  }

  private Coverage survey() throws IOException {
    var all = Timelines.read(opener.place(), opener.reading());
    tree = all.tree();
    for (Timeline history : all.all()) {
      var spans = new ArrayList<Span>();
      long end = 0;
      for (SavedStream stream : history.newestFirst().reversed()) {
        if (end > 0 && stream.begin().revision() > end + 1) {
          String gap =
              "the changes from revision %d to %d were not saved, or have been deleted"
                  .formatted(end + 1, stream.begin().revision() - 1);
          problems.add(Problem.warning(gap));
        }
        if (stream.backups().isEmpty()) {
          if (!isRepeated(stream, history)) {
            problems.add(withoutBackup(stream, stream.end().revision() < history.end().revision()));
          }
        } else {
          spans.addAll(survey(stream));
        }
        end = stream.end().revision();
      }
      histories.add(new History(all.summaryOf(history), List.copyOf(spans.reversed())));
    }
    histories.sort(Comparator.comparing(Coverage::lastTime).reversed());
    for (SavedStream orphan : all.orphans()) {
      problems.add(withoutBackup(orphan, !histories.isEmpty()));
    }
    if (histories.size() > 1) {
      String ids = String.join(", ", histories.stream().map(History::id).toList());
      String several = "there are different timelines: a restore needs --timeline with one of ";
      problems.add(Problem.warning(several + ids));
    }
    return this;
  }

  /** Whether a stream with a backup has the same revisions. */
  private static boolean isRepeated(SavedStream stream, Timeline timeline) throws IOException {
    for (SavedStream other : timeline.streams()) {
      if (!other.backups().isEmpty()
          && other.begin().revision() <= stream.begin().revision()
          && other.end().revision() >= stream.end().revision()
          && other.endIndex() >= stream.endIndex()) {
        return true;
      }
    }
    return false;
  }

  private static Instant lastTime(History history) {
    return history.spans.isEmpty() ? Instant.MAX : history.spans.getFirst().lastTime;
  }

  /** A leader leaves such files if it loses its leadership during a stream's first backup. */
  static Problem withoutBackup(SavedStream stream, boolean harmless) throws IOException {
    return new Problem(
        ChangesFile.PREFIX + stream.id() + "-*",
        "(revisions %d to %d) cannot be restored: their backup is missing"
            .formatted(stream.begin().revision(), stream.end().revision()),
        harmless);
  }

  /** Returns the spans, the oldest first. */
  private List<Span> survey(SavedStream stream) throws IOException {
    var pieces = new ArrayList<Span>();
    var inexact = new ArrayList<Span>();
    // A restore begins at the newest usable backup, so each one serves up to the next.
    long next = Long.MAX_VALUE;
    for (BackupFile file : stream.backups().reversed()) {
      var found = opener.of(stream).first(List.of(file), problems::add);
      if (found.isPresent()) {
        try (var backup = found.get()) {
          var fault =
              thorough ? SnapshotCheck.ofContent(backup.content()) : Optional.<Problem>empty();
          fault.ifPresent(problems::add);
          if (fault.isEmpty()) {
            pieces.addAll(pieces(stream, backup, next, inexact));
            next = file.revision();
          }
        }
      }
    }
    stream.scanRest();
    for (ChangesFile file : stream.planFrom(0).afterGap()) {
      problems.add(
          new Problem(file.name(), "follows a file that is missing or was never written", true));
    }
    problems.addAll(stream.problems());
    inexact.addAll(pieces);
    reportGaps(stream, joined(inexact));
    return joined(pieces);
  }

  /**
   * The spans that one backup gives.
   *
   * @param inexact gets the revisions of which only the keys were ever saved
   */
  private List<Span> pieces(
      SavedStream stream, OpenBackup backup, long lastRevision, List<Span> inexact)
      throws IOException {
    var first = Moment.of(backup.file());
    var pieces = new ArrayList<>(List.of(Span.of(first, first, 1)));
    if (first.revision() == lastRevision) {
      return pieces;
    }
    var replay =
        Replay.run(stream, backup, new Moment(lastRevision, Long.MAX_VALUE), Long.MAX_VALUE);
    for (Doubt doubt : replay.doubts()) {
      if (!doubt.tolerated() && doubt.after().revision() < lastRevision) {
        pieces.add(Span.of(first, doubt.after(), 0));
        if (!doubt.afterLoss()) {
          inexact.add(Span.of(doubt.after(), doubt.last(), 0));
          problems.add(needsStaleState(doubt));
        }
        first = new Moment(doubt.last().revision() + 1, doubt.last().beforeEpochSeconds());
      }
    }
    var reached = replay.reached();
    if (lastRevision == Long.MAX_VALUE && replay.stopsShort()) {
      problems.add(
          new Problem("", "the changes after " + reached.time() + " cannot be restored", false));
    }
    var last = new Moment(Math.min(reached.revision(), lastRevision), reached.beforeEpochSeconds());
    if (first.revision() <= last.revision()) {
      pieces.add(Span.of(first, last, 0));
    }
    return pieces;
  }

  private static Problem needsStaleState(Doubt doubt) {
    return Problem.warning(
        "the %s of revisions %d to %d were not saved: a restore needs --allow-stale-state"
            .formatted(doubt.what(), doubt.after().revision() + 1, doubt.last().revision()));
  }

  private static List<Span> joined(List<Span> pieces) {
    var spans = new ArrayList<Span>();
    pieces.sort(Comparator.comparingLong(Span::firstRevision).thenComparing(Span::firstTime));
    for (Span piece : pieces) {
      boolean continues =
          !spans.isEmpty() && piece.firstRevision <= spans.getLast().lastRevision + 1;
      spans.add(continues ? spans.removeLast().joined(piece) : piece);
    }
    return spans;
  }

  private void reportGaps(SavedStream stream, List<Span> spans) throws IOException {
    long next = stream.begin().revision();
    for (Span span : spans) {
      reportGap(next, span.firstRevision - 1);
      next = span.lastRevision + 1;
    }
    reportGap(next, stream.end().revision());
  }

  private void reportGap(long first, long last) {
    if (first <= last) {
      String gap = "revisions %d to %d cannot be restored".formatted(first, last);
      problems.add(new Problem("", gap, false));
    }
  }
}
