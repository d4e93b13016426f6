package dev.keelson.server.backup;

import static java.util.stream.Collectors.groupingBy;

import dev.keelson.api.backup.PartHead;
import dev.keelson.api.backup.SavedChange;
import dev.keelson.api.backup.TimeRange;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.etcd.store.ChangeConsumer;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.server.backup.PartReader.Part;
import dev.keelson.server.state.timeline.StoreTimeline;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backups and change files that share a stream id. Any of them may be missing or corrupt. It
 * remembers what it found in the change files that it has read. Used by one thread.
 */
final class SavedStream {
  private final BackupPlace place;
  private final ReadListener reading;
  private final String id;
  private final List<BackupFile> backups;
  private final List<ChangesFile> changes;
  private final HeadCache heads;
  private PartHead identity = PartHead.getDefaultInstance();
  private boolean hasParts;
  private final Map<ChangesFile, ChangesScan> scans = new TreeMap<>(ChangesFile.ORDER);

  /** How many files at each end of a stream are searched for its timeline. */
  private static final int SEARCHED_FILES = 4;

  /**
   * A state of the store.
   *
   * @param beforeEpochSeconds it was reached before this second began
   */
  record Moment(long revision, long beforeEpochSeconds) {
    static final Comparator<Moment> BY_REVISION =
        Comparator.comparingLong(Moment::revision).thenComparingLong(Moment::beforeEpochSeconds);

    static Moment of(BackupFile backup) {
      return new Moment(backup.revision(), backup.beforeEpochSeconds());
    }

    static Moment of(PartHead head) {
      return new Moment(head.getRevision(), head.getBeforeEpochSeconds());
    }

    Instant time() {
      return Instant.ofEpochSecond(beforeEpochSeconds);
    }
  }

  /** Takes parts in their order. */
  @FunctionalInterface
  interface PartConsumer {
    /** Returns false if no more parts are wanted. */
    boolean part(Part part) throws IOException;

    /** Called before the parts of a file. Returns false if no more parts are wanted. */
    default boolean begin(ChangesFile file, boolean isAfterGap) {
      return true;
    }

    /** The file is corrupt or truncated at this point. */
    default void lost() {}

    /** A part follows the damage, but cannot be used. */
    default void unreachable(PartHead head) {}
  }

  private SavedStream(
      BackupPlace place,
      ReadListener reading,
      String id,
      List<BackupFile> backups,
      List<ChangesFile> changes) {
    this.place = place;
    this.reading = reading;
    this.id = id;
    this.backups = backups;
    this.changes = changes;
    this.heads = new HeadCache(place);
  }

  /** The streams of a location without its folders, also those that have change files only. */
  static List<SavedStream> all(BackupPlace place, ReadListener reading) throws IOException {
    var backups =
        BackupFile.list(place).keySet().stream()
            .collect(groupingBy(file -> file.stream().isEmpty() ? file.name() : file.stream()));
    var changes = ChangesFile.list(place).stream().collect(groupingBy(ChangesFile::stream));
    return Stream.concat(backups.keySet().stream(), changes.keySet().stream())
        .distinct()
        .sorted()
        .map(
            id ->
                new SavedStream(
                    place,
                    reading,
                    id,
                    backups.getOrDefault(id, List.of()),
                    changes.getOrDefault(id, List.of())))
        .toList();
  }

  /** One stream, as the location lists it now. */
  static Optional<SavedStream> find(BackupPlace place, ReadListener reading, String id)
      throws IOException {
    return all(place, reading).stream().filter(stream -> stream.id.equals(id)).findFirst();
  }

  BackupPlace place() {
    return place;
  }

  String id() {
    return id;
  }

  /**
   * Finds the timeline, which each part of format 3 names.
   *
   * @param mustRead the writers whose unreadable files are an error; those of others are skipped
   */
  void identify(LongPredicate mustRead) throws IOException {
    identify(changes.reversed(), mustRead);
    identify(changes, mustRead);
  }

  /** Files without a part do not count, because a full location can leave many of them. */
  private void identify(List<ChangesFile> files, LongPredicate mustRead) throws IOException {
    int searched = 0;
    for (ChangesFile file : files) {
      if (identity.hasTimeline() || searched == SEARCHED_FILES) {
        return;
      }
      try {
        var first = heads.first(file);
        first.filter(PartHead::hasTimeline).ifPresent(head -> identity = head);
        searched += first.isPresent() ? 1 : 0;
        hasParts |= first.isPresent();
      } catch (IOException e) {
        if (mustRead.test(file.writer())) {
          throw e;
        }
        searched++;
      }
    }
  }

  /**
   * Whether all change files are missing, empty, unreadable or corrupt from their start. Their
   * names do not identify a cluster, because copies of a disk have the same ID.
   */
  boolean isBlank() {
    return !hasParts;
  }

  /** A head that names the timeline; empty in a stream of an earlier release. */
  PartHead identity() {
    return identity;
  }

  /** Whether the clock may have passed this second more than once. */
  boolean mayRepeat(long second) throws IOException {
    var ranges = new ArrayList<TimeRange>(List.of(identity.getRepeatedTimes()));
    for (ChangesFile file : lastOfEachWriter()) {
      ranges.add(scan(file).repeatedTimes());
    }
    return ranges.stream()
        .anyMatch(
            times ->
                times.getFirstEpochSeconds() <= second && second <= times.getLastEpochSeconds());
  }

  /** Oldest first. */
  List<BackupFile> backups() {
    return backups;
  }

  List<ChangesFile> changes() {
    return changes;
  }

  /** The data directories of the members that wrote changes. */
  Set<Long> writers() {
    return changes.stream()
        .map(ChangesFile::writer)
        .filter(writer -> writer != 0 && writer != ChangesFile.PLACEHOLDER)
        .collect(Collectors.toSet());
  }

  boolean sharesWriterWith(SavedStream other) {
    return writers().stream().anyMatch(other.writers()::contains);
  }

  /** The oldest backup; without backups, the beginning of the changes. */
  Moment begin() throws IOException {
    return backups.isEmpty()
        ? new Moment(changes.getFirst().after(), end().beforeEpochSeconds())
        : Moment.of(backups.getFirst());
  }

  /** The newest state of which there is any trace, whether it can be restored or not. */
  Moment end() throws IOException {
    var moments = new ArrayList<>(backups.stream().map(Moment::of).toList());
    for (ChangesFile file : lastOfEachWriter()) {
      moments.add(scan(file).end());
    }
    return moments.stream().max(Moment.BY_REVISION).orElseThrow();
  }

  /** The highest log index of its changes; 0 if it is not known. */
  long endIndex() throws IOException {
    long index = 0;
    for (ChangesFile file : lastOfEachWriter()) {
      index = Math.max(index, scan(file).endIndex());
    }
    return index;
  }

  /** A deposed leader may have written beyond the point where the next file begins. */
  private Collection<ChangesFile> lastOfEachWriter() {
    var last = new HashMap<Long, ChangesFile>();
    changes.forEach(file -> last.put(file.writer(), file));
    return last.values();
  }

  RestorePlan planFrom(long revision) {
    return RestorePlan.of(revision, changes, heads);
  }

  /**
   * Reads the parts after a revision. The first ones may be older, and some may come twice.
   *
   * @param last the revision at which the consumer is expected to stop
   */
  void forEachPart(long after, long last, PartConsumer consumer) throws IOException {
    var plan = planFrom(after);
    for (int i = 0; i < plan.files().size(); i++) {
      readAhead(plan.files(), i, last);
      var file = plan.files().get(i);
      if (!(consumer.begin(file, plan.afterGap().contains(file)) && read(file, consumer))) {
        return;
      }
    }
  }

  /**
   * Passes on the changes after a backup's revision and up to another one, each once.
   *
   * @return the revision up to which all changes were found
   */
  long forEachChange(long after, long last, ChangeConsumer consumer, BooleanSupplier enough)
      throws IOException {
    var cursor = new ChangeCursor(after);
    if (after < last) {
      forEachPart(
          after,
          last,
          new PartConsumer() {
            private Optional<ChangesFile> file = Optional.empty();

            @Override
            public boolean begin(ChangesFile next, boolean isAfterGap) {
              file = Optional.of(next);
              return true;
            }

            @Override
            public boolean part(Part part) throws IOException {
              if (isContradicted(file.orElseThrow(), part)) {
                return true;
              }
              for (SavedChange change : cursor.accept(part).orElse(List.of())) {
                if (change.getMain() <= last) {
                  consumer.change(parse(change));
                }
              }
              return cursor.complete() < last && !enough.getAsBoolean();
            }
          });
    }
    return Math.min(cursor.complete(), last);
  }

  /**
   * Whether a later object has other changes in place of these, as after a disk copy's late upload.
   * Points of the log alone do not show that once a second election has followed.
   */
  boolean isContradicted(ChangesFile file, Part part) throws IOException {
    var own = part.content().getChangesList();
    int index = Collections.binarySearch(changes, file, ChangesFile.ORDER);
    for (var next : changes.subList(index + 1, changes.size())) {
      // The parts of one transaction follow each other without overlapping.
      if (place.filesGrow() || own.isEmpty() || next.after() >= part.head().getRevision()) {
        break;
      }
      if (heads
          .firstIfReadable(next)
          .filter(PartHead::hasPoint)
          .filter(
              head ->
                  part.head().hasPoint()
                      && StoreTimeline.conflict(head.getPoint(), part.head().getPoint()))
          .isPresent()) {
        return true;
      }
      var theirs = new HashMap<List<Long>, SavedChange>();
      boolean unused =
          new ChangesScan(place, next, reading)
              .read(
                  other -> {
                    other
                        .content()
                        .getChangesList()
                        .forEach(each -> theirs.put(positionOf(each), each));
                    return true;
                  });
      for (var change : own) {
        var other = theirs.get(positionOf(change));
        if (other != null && !parse(other).equals(parse(change))) {
          return true;
        }
      }
    }
    return false;
  }

  private static List<Long> positionOf(SavedChange change) {
    return List.of(change.getMain(), change.getSub());
  }

  static StoredChange parse(SavedChange change) throws IOException {
    var keyValue = KeyValue.parseFrom(change.getKeyValue());
    return new StoredChange(change.getMain(), change.getSub(), change.getDelete(), keyValue);
  }

  /** Announces the files from an index on that begin at or before a revision. */
  void readAhead(List<ChangesFile> files, int index, long revision) {
    place.readAhead(
        files.subList(index, files.size()).stream()
            .takeWhile(file -> file.after() <= revision)
            .map(ChangesFile::name));
  }

  /** Reads the files that were not read to their end yet. */
  void scanRest() throws IOException {
    var rest =
        changes.stream()
            .filter(file -> !scans.containsKey(file) || !scans.get(file).isFinished())
            .toList();
    for (int i = 0; i < rest.size(); i++) {
      readAhead(rest, i, Long.MAX_VALUE);
      var unused = scan(rest.get(i));
    }
  }

  private boolean read(ChangesFile file, PartConsumer consumer) throws IOException {
    var scan = new ChangesScan(place, file, reading);
    boolean finished = scan.read(consumer);
    if (finished || scan.isDamaged()) {
      scans.merge(file, scan, (known, next) -> known.isFinished() ? known : next);
    }
    return finished;
  }

  /** What a file holds. Reads it unless that was done before. */
  ChangesScan scan(ChangesFile file) throws IOException {
    var known = scans.get(file);
    if (known != null && known.isFinished()) {
      return known;
    }
    var scan = new ChangesScan(place, file, reading);
    scan.check(unused -> true);
    scans.put(file, scan);
    return scan;
  }

  /** The damage in the change files that were read so far. */
  List<Problem> problems() {
    return scans.entrySet().stream()
        .flatMap(entry -> entry.getValue().problem(isResumed(entry.getKey())).stream())
        .toList();
  }

  /** Whether another file continues from the last whole part of this one. */
  private boolean isResumed(ChangesFile file) {
    var scan = scans.get(file);
    return scan != null
        && scan.isDamaged()
        && changes.stream()
            .anyMatch(
                next -> next.number() > file.number() && next.after() <= scan.end().revision());
  }
}
