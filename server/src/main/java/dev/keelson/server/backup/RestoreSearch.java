package dev.keelson.server.backup;

import dev.keelson.server.backup.Replay.Doubt;
import dev.keelson.server.backup.SavedStream.Moment;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the backup and the changes that give a requested state, or explains what is missing. */
final class RestoreSearch {
  /** A running writer saves a part at least once a minute, even if nothing has changed. */
  static final long LONGEST_SILENCE_SECONDS = 120;

  private final OpenBackup.Opener opener;
  private final SavedStore.Request request;
  private Moment limit;
  private long lastIndex = Long.MAX_VALUE;
  private final List<Problem> warnings = new ArrayList<>();

  /** One stream does not have the requested state. */
  private static final class MissingException extends IOException {
    private static final long serialVersionUID = 1L;

    MissingException(String message) {
      super(message);
    }
  }

  private RestoreSearch(OpenBackup.Opener opener, SavedStore.Request request) {
    this.opener = opener;
    this.request = request;
    this.limit =
        switch (request.wanted()) {
          case Wanted.Newest() -> new Moment(Long.MAX_VALUE, Long.MAX_VALUE);
          case Wanted.AtRevision(long revision) -> new Moment(revision, Long.MAX_VALUE);
          case Wanted.AtTime(var time) -> new Moment(Long.MAX_VALUE, time.getEpochSecond());
        };
  }

  static SavedStore open(OpenBackup.Opener opener, SavedStore.Request request) throws IOException {
    var search = new RestoreSearch(opener, request);
    var timelines = Timelines.read(opener.place(), opener.reading());
    var timeline = timelines.select(request.history(), request.wanted());
    for (SavedStream orphan : timelines.orphans()) {
      search.warnings.add(Coverage.withoutBackup(orphan, true));
    }
    if (request.history().isEmpty() && timelines.all().size() > 1) {
      search.warnings.add(
          Problem.warning(
              "restoring the only timeline that had begun by then, " + timeline.describe()));
    }
    if (request.wanted() instanceof Wanted.Newest && !timeline.isUnidentified()) {
      search.checkNothingFollows(timelines, timeline);
    }
    return search.openWithAncestors(timelines, timeline);
  }

  /** Only warns of backups from other disks, which must not block this cluster's restore. */
  private void checkNothingFollows(Timelines timelines, Timeline timeline) throws IOException {
    for (Timeline later : timelines.unidentifiedAfter(timeline)) {
      var first = later.streams().getFirst();
      long revision = later.end().revision();
      String cause =
          first.problems().stream()
              .map(Problem::line)
              .findFirst()
              .orElse("their change files are missing or empty");
      String finding =
          "has backups up to revision %d that may continue timeline %s, but %s"
              .formatted(revision, timeline.id(), cause);
      if (timeline.streams().stream().anyMatch(first::sharesWriterWith)) {
        throw timelines.choose(
            "%s. To ignore them, add --revision=%d. They are listed as timeline %s"
                .formatted(finding, timeline.end().revision(), later.id()));
      }
      warnings.add(Problem.warning(opener.place() + " " + finding));
    }
  }

  /** What happened before a timeline began is in its ancestors. */
  private SavedStore openWithAncestors(Timelines timelines, Timeline selected) throws IOException {
    var timeline = selected;
    long fork = Long.MAX_VALUE;
    for (int depth = 0; depth < timelines.all().size(); depth++) {
      var parent = timelines.parentOf(timeline);
      if (parent.isEmpty() || timeline.mayMean(request.wanted())) {
        break;
      }
      fork = Math.min(fork, timeline.info().getForkRevision());
      timeline = parent.get();
    }
    SavedStore saved;
    try {
      saved = openIn(timeline);
    } catch (MissingException e) {
      if (timelines.all().size() == 1) {
        throw e;
      }
      throw new IOException(
          "%s. That is timeline %s; select another one with --timeline=ID:\n  %s"
              .formatted(e.getMessage(), timeline.id(), String.join("\n  ", timelines.tree())),
          e);
    }
    if (saved.revision() < fork) {
      return saved;
    }
    saved.close();
    // Users and leases can change within a revision, so even that of the fork may differ.
    throw timelines.choose(
        "has revision %d in timeline %s, which timeline %s had left by then"
            .formatted(saved.revision(), timeline.id(), selected.id()));
  }

  /** The newest state of one stream, whatever else the location holds. */
  static SavedStore openStream(OpenBackup.Opener opener, String id) throws IOException {
    var stream =
        SavedStream.find(opener.place(), opener.reading(), id)
            .orElseThrow(() -> new IOException("there are no backups in " + opener.place()));
    return new RestoreSearch(opener, SavedStore.Request.of(new Wanted.Newest())).open(stream);
  }

  private SavedStore openAtUnorderedTime(Timeline timeline, Instant time) throws IOException {
    var result = TimeSearch.run(timeline, time.getEpochSecond());
    var found = result.saved();
    if (found.size() != 1 || result.isInGap()) {
      var revisions = found.stream().map(each -> Long.toString(each.head().getRevision())).toList();
      throw new IOException(
          found.isEmpty()
              ? "%s is not in %s, whose clock was set back; restore by --revision"
                  .formatted(time, opener.place())
              : ("the clock was set back, so %s may have %s more than once, at %s %s%s;"
                      + " restore by --revision")
                  .formatted(
                      opener.place(),
                      time,
                      found.size() == 1 ? "revision" : "revisions",
                      String.join(" and ", revisions),
                      result.isInGap() ? " and in a period whose changes are missing" : ""));
    }
    var head = found.getFirst().head();
    var exact =
        new RestoreSearch(
            opener,
            new SavedStore.Request(
                new Wanted.AtRevision(head.getRevision()),
                request.history(),
                request.allowStaleState()));
    if (head.hasPoint()) {
      exact.lastIndex = head.getPoint().getIndex();
    } else {
      exact.limit = Moment.of(head);
    }
    exact.warnings.addAll(warnings);
    // An outage looks like a jump of the clock, so an occurrence can go unnoticed.
    exact.warnings.add(
        Problem.warning(
            ("the clock was set back, so %s may have occurred more than once."
                    + " Only revision %d is saved for it; check that this is the state you want")
                .formatted(time, head.getRevision())));
    return exact.open(found.getFirst().stream());
  }

  private SavedStore openIn(Timeline timeline) throws IOException {
    if (request.wanted() instanceof Wanted.AtTime(var time) && timeline.mayRepeat(time)) {
      return openAtUnorderedTime(timeline, time);
    }
    var streams = timeline.newestFirst();
    if (request.wanted() instanceof Wanted.Newest) {
      return openNewest(streams);
    }
    var refusal = Optional.<IOException>empty();
    for (SavedStream stream : streams) {
      if (isWithin(stream)) {
        try {
          return open(stream);
        } catch (MissingException e) {
          refusal = refusal.or(() -> Optional.of(e));
        }
      }
    }
    throw refusal.isPresent() ? refusal.get() : outside(streams);
  }

  private SavedStore openNewest(List<SavedStream> streams) throws IOException {
    try {
      return open(streams.getFirst());
    } catch (MissingException e) {
      throw new IOException(
          e.getMessage()
              + ". The newest state cannot be restored; choose an earlier one with --revision"
              + " (`keelson snapshot status` lists them)",
          e);
    }
  }

  private boolean isWithin(SavedStream stream) throws IOException {
    var begin = stream.begin();
    var end = stream.end();
    return request.wanted() instanceof Wanted.AtTime
        ? begin.beforeEpochSeconds() <= limit.beforeEpochSeconds()
            && limit.beforeEpochSeconds() <= end.beforeEpochSeconds()
        : begin.revision() <= limit.revision() && limit.revision() <= end.revision();
  }

  private MissingException outside(List<SavedStream> streams) throws IOException {
    boolean byTime = request.wanted() instanceof Wanted.AtTime;
    Function<Moment, Object> text = moment -> byTime ? moment.time() : moment.revision();
    var ranges = new ArrayList<String>();
    var problems = new ArrayList<Problem>();
    for (SavedStream stream : streams.reversed()) {
      if (!stream.backups().isEmpty()) {
        ranges.add(text.apply(stream.begin()) + " to " + text.apply(stream.end()));
        problems.addAll(stream.problems());
      }
    }
    String wanted =
        request.wanted() instanceof Wanted.AtTime(var time)
            ? time.toString()
            : "revision " + limit.revision();
    return missing(
        "%s is not in %s, which has %s"
            .formatted(wanted, opener.place(), String.join(", ", ranges)),
        problems);
  }

  private SavedStore open(SavedStream stream) throws IOException {
    var problems = new ArrayList<Problem>();
    for (BackupFile file : stream.backups().reversed()) {
      if (file.revision() > limit.revision()
          || file.beforeEpochSeconds() > limit.beforeEpochSeconds()) {
        continue;
      }
      var found = opener.of(stream).first(List.of(file), problems::add);
      if (found.isPresent()) {
        var backup = found.get();
        try {
          if (backup.head().getPoint().getIndex() <= lastIndex) {
            return open(stream, backup, problems);
          }
        } catch (IOException | RuntimeException e) {
          backup.close();
          throw e;
        }
        backup.close();
      }
    }
    throw missing(
        "%s lacks a usable backup for the changes after revision %d"
            .formatted(opener.place(), stream.begin().revision()),
        problems);
  }

  private SavedStore open(SavedStream stream, OpenBackup backup, List<Problem> problems)
      throws IOException {
    boolean fellBack = !problems.isEmpty();
    var replay = Replay.run(stream, backup, limit, lastIndex);
    problems.addAll(stream.problems());
    var gap = gap(stream, replay);
    if (gap.isPresent()) {
      throw missing(opener.place() + " " + gap.get(), problems);
    }
    long revision = Math.min(replay.reached().revision(), limit.revision());
    for (Doubt doubt : replay.doubts()) {
      if (doubt.covers(revision)) {
        problems.add(accept(doubt, revision, problems));
      }
    }
    if (fellBack) {
      String used = "is the older backup that is restored instead, with the changes after it";
      problems.add(new Problem(backup.file().name(), used, true));
    }
    unsavedBeforeTheTime(replay).ifPresent(problems::add);
    problems.addAll(warnings);
    return new SavedStore(stream, backup, replay, revision, problems);
  }

  /** Parts record when they were saved, so the next one may hold writes from before the time. */
  private Optional<Problem> unsavedBeforeTheTime(Replay replay) {
    var reached = replay.reached();
    if (!(request.wanted() instanceof Wanted.AtTime(var time))
        || reached.beforeEpochSeconds() >= limit.beforeEpochSeconds()) {
      return Optional.empty();
    }
    var next = replay.following().map(Replay.Following::moment).orElse(reached);
    if (next.revision() <= reached.revision()) {
      return Optional.empty();
    }
    String line =
        ("revision %d, of %s, is the last one that was saved before %s. Revisions %d to %d were"
             + " saved by %s, and some of them may have been written before that time. To include"
             + " them, restore by revision")
            .formatted(
                reached.revision(),
                reached.time(),
                time,
                reached.revision() + 1,
                next.revision(),
                next.time());
    return Optional.of(Problem.warning(line));
  }

  /** What is missing between the end of the replay and the requested state. */
  private Optional<String> gap(SavedStream stream, Replay replay) throws IOException {
    if (replay.hasConflict()) {
      return Optional.of(
          ("lacks reliable changes in the files of stream %s: two clusters that were started from"
                  + " copies of the same disks have both added to them")
              .formatted(stream.id()));
    }
    var reached = replay.reached();
    long end = stream.end().revision();
    boolean isComplete =
        switch (request.wanted()) {
          case Wanted.Newest() -> reached.revision() >= end && !replay.stopsShort();
          case Wanted.AtRevision(long revision) -> reached.revision() >= revision;
          case Wanted.AtTime unused -> coversTime(stream, replay);
        };
    if (isComplete) {
      return Optional.empty();
    }
    if (replay.following().isPresent()) {
      var next = replay.following().get().moment();
      return Optional.of(
          "lacks the states between %s (revision %d) and %s (revision %d)"
              .formatted(reached.time(), reached.revision(), next.time(), next.revision()));
    }
    if (reached.revision() >= end) {
      return Optional.of(
          "lacks the changes that follow %s, at revision %d"
              .formatted(reached.time(), reached.revision()));
    }
    long gapEnd =
        stream.backups().stream()
            .map(BackupFile::revision)
            .filter(revision -> revision > reached.revision())
            .reduce(replay.gapEnd().orElse(end), Math::min);
    return Optional.of(
        "lacks the changes from revision %d to %d".formatted(reached.revision() + 1, gapEnd));
  }

  /** Whether the writer was running at that time and saved nothing else up to it. */
  private boolean coversTime(SavedStream stream, Replay replay) {
    var reached = replay.reached();
    if (reached.beforeEpochSeconds() == limit.beforeEpochSeconds()) {
      return true;
    }
    long silentUntil = reached.beforeEpochSeconds() + LONGEST_SILENCE_SECONDS;
    if (replay.hasLoss()) {
      return false;
    }
    if (replay.following().isPresent()) {
      var next = replay.following().get();
      return !next.changesAnything() || next.moment().beforeEpochSeconds() <= silentUntil;
    }
    return !stream.changes().isEmpty()
        && stream.backups().stream()
            .filter(backup -> backup.revision() == reached.revision())
            .map(BackupFile::beforeEpochSeconds)
            .anyMatch(time -> time > limit.beforeEpochSeconds() && time <= silentUntil);
  }

  private Problem accept(Doubt doubt, long revision, List<Problem> problems)
      throws MissingException {
    String lack =
        "%s lacks the %s as they were at revision %d"
            .formatted(opener.place(), doubt.what(), revision);
    long exact = doubt.after().revision();
    if (!doubt.tolerated() && !request.allowStaleState()) {
      throw missing(
          ("%s; restore revision %d, or pass --allow-stale-state to combine the keys of revision"
                  + " %d with the users, roles, leases and alarms of revision %d")
              .formatted(lack, exact, revision, exact),
          problems);
    }
    return Problem.warning(
        "%s: restoring their state at revision %d, and every lease that has keys"
            .formatted(lack, exact));
  }

  private static MissingException missing(String what, List<Problem> causes) {
    String lines =
        causes.stream()
            .filter(problem -> !problem.harmless())
            .map(Problem::line)
            .collect(Collectors.joining("; "));
    return new MissingException(lines.isEmpty() ? what : what + ": " + lines);
  }
}
