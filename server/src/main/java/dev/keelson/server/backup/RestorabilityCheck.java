package dev.keelson.server.backup;

import dev.keelson.server.backup.BackupPlace.Stored;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the newest full backup and the changes after it are present and intact. It reads a
 * file again only if its size or modification time has changed, and needs no key. Used by the
 * writer's thread, except for {@link #checkedEpochSeconds} and {@link #isDamaged}.
 */
final class RestorabilityCheck {
  /** The file that still grows is read again at this average rate. */
  private static final long REREAD_BYTES_PER_SECOND = 256 << 10;

  /** Read errors count as damage after this many checks in a row. */
  static final int READ_ATTEMPTS = 3;

  private final BackupPlace place;
  private final BackupSource source;
  private final Map<ChangesFile, Scanned> scans = new HashMap<>();

  /** The full backups that this process has written and read back, as they were listed then. */
  private final Set<Stored> readBack = new HashSet<>();

  private @Nullable Stored verified;
  private @Nullable BackupFile base;

  /**
   * The last change file that the base does not need; unknown if another process wrote the base.
   */
  private OptionalInt lastUnneeded = OptionalInt.empty();

  private long dueNanos;
  private int findingsInARow;
  private int readErrorsInARow;
  private volatile long checkedEpochSeconds;
  private volatile boolean damaged;

  private record Scanned(Stored stored, ChangesScan scan, long rereadNanos) {}

  RestorabilityCheck(BackupPlace place, BackupSource source) {
    this.place = place;
    this.source = source;
    this.dueNanos = source.clock().nanoTime();
  }

  /** When the files were last found intact; 0 if they were not checked yet. */
  long checkedEpochSeconds() {
    return checkedEpochSeconds;
  }

  /** True from a finding until the next full backup. */
  boolean isDamaged() {
    return damaged;
  }

  /** Whether this process has written this full backup, and the file is unchanged. */
  boolean isAsWritten(Stored file) {
    return readBack.contains(file);
  }

  /** Whether this full backup has changed since this process wrote it or last verified it. */
  boolean wasModified(Stored file) {
    return Stream.concat(readBack.stream(), Stream.ofNullable(verified))
        .anyMatch(known -> known.name().equals(file.name()) && !known.equals(file));
  }

  /** The findings since the last check that passed. */
  int findingsInARow() {
    return findingsInARow;
  }

  /** The numbers of a stream's files start again if all of them were deleted. */
  void streamOpened(ChangeStream stream) {
    if (stream.file().number() <= lastUnneeded.orElse(-1)) {
      lastUnneeded = OptionalInt.empty();
    }
  }

  /** Starts over, because another member may have written in the meantime. */
  void reset() {
    base = null;
    readErrorsInARow = 0;
    lastUnneeded = OptionalInt.empty();
    damaged = false;
    checkedEpochSeconds = 0;
    dueNanos = source.clock().nanoTime();
  }

  /** Notes a full backup, which was verified when it was written, and the change file before it. */
  void written(BackupFile backup, ChangesFile before) throws IOException {
    base = backup;
    lastUnneeded = OptionalInt.of(before.number());
    damaged = false;
    checkedEpochSeconds = source.epochSeconds().getAsLong();
    var listed = place.list(BackupFile.PREFIX);
    verified =
        listed.stream().filter(file -> file.name().equals(backup.name())).findAny().orElse(null);
    var names = listed.stream().map(Stored::name).collect(Collectors.toSet());
    readBack.removeIf(file -> !names.contains(file.name()) || file.name().equals(backup.name()));
    if (verified != null) {
      readBack.add(verified);
    }
    if (findingsInARow > 0) {
      postpone(); // until there are changes to check
    }
  }

  /**
   * Returns new damage, if a check is due.
   *
   * @param backups those of the stream
   * @param paced follows the read of a full backup
   * @param progress follows the read of changes, which must be faster than their writer
   */
  Optional<Problem> runIfDue(
      ChangeStream stream, List<BackupFile> backups, ReadListener paced, ReadListener progress)
      throws IOException {
    boolean hasBase = base != null && base.stream().equals(stream.id());
    if (damaged || (backups.isEmpty() ? !hasBase : source.clock().nanoTime() - dueNanos < 0)) {
      return Optional.empty();
    }
    if (base == null || !hasBase) {
      base =
          Collections.max(
              backups,
              Comparator.comparing(SavedStream.Moment::of, SavedStream.Moment.BY_REVISION));
      lastUnneeded = OptionalInt.empty();
    }
    var problem = check(stream, base, paced, progress);
    postpone();
    if (problem.filter(Problem::isReadError).isPresent() && ++readErrorsInARow < READ_ATTEMPTS) {
      return Optional.empty();
    }
    readErrorsInARow = 0;
    damaged = problem.isPresent();
    findingsInARow = damaged ? findingsInARow + 1 : 0;
    if (!damaged) {
      checkedEpochSeconds = source.epochSeconds().getAsLong();
    }
    return problem;
  }

  private void postpone() {
    dueNanos = source.clock().nanoTime() + TimeUnit.SECONDS.toNanos(place.pace().lookSeconds());
  }

  private Optional<Problem> check(
      ChangeStream stream, BackupFile backup, ReadListener paced, ReadListener progress)
      throws IOException {
    var stored = find(backup).orElse(null);
    if (stored == null) {
      return problem(backup.name(), "is missing");
    }
    if (!stored.equals(verified)) {
      if (backup.encrypted() && wasModified(stored)) {
        return problem(backup.name(), "was modified");
      }
      var fault =
          backup.encrypted()
              ? Optional.<Problem>empty()
              : SnapshotCheck.ofDigest(place, stored, paced);
      if (fault.isPresent()) {
        return fault;
      }
      verified = stored;
    }
    return checkChanges(
        stream, needed(stream, backup, stored.written()), backup.revision(), progress);
  }

  Optional<Stored> find(BackupFile backup) throws IOException {
    return place.list(backup.name()).stream()
        .filter(file -> file.name().equals(backup.name()))
        .findAny();
  }

  private NavigableMap<ChangesFile, Stored> needed(
      ChangeStream stream, BackupFile backup, Instant written) throws IOException {
    var files = new TreeMap<ChangesFile, Stored>(ChangesFile.ORDER);
    for (var stored : place.list(ChangesFile.PREFIX + backup.stream())) {
      ChangesFile.of(stored.name())
          .filter(file -> file.number() > lastUnneeded.orElse(0))
          .ifPresent(file -> files.put(file, stored));
    }
    // An idle cluster has any number of earlier files at the revision of the backup.
    while (lastUnneeded.isEmpty()
        && files.size() > 1
        && files.firstKey().number() <= stream.lastInherited()
        && files.higherKey(files.firstKey()).after() <= backup.revision()
        && (files.firstKey().after() < backup.revision()
            || files.firstEntry().getValue().written().isBefore(written))) {
      files.pollFirstEntry();
    }
    return files;
  }

  private Optional<Problem> checkChanges(
      ChangeStream stream,
      NavigableMap<ChangesFile, Stored> files,
      long revision,
      ReadListener progress)
      throws IOException {
    scans.keySet().retainAll(Set.copyOf(files.keySet()));
    var current = stream.file();
    if (current.number() > lastUnneeded.orElse(0) && !files.containsKey(current)) {
      return problem(current.name(), "is missing");
    }
    var numbers =
        files.keySet().stream()
            .map(ChangesFile::number)
            .collect(Collectors.toCollection(TreeSet::new));
    numbers.add(lastUnneeded.orElseGet(() -> numbers.first() - 1));
    // Later parts hold only differences to the leases and users in the writer's earlier parts, so
    // neither the backup nor another writer's file can replace one of its own.
    int lastOwn = Math.max(stream.lastInherited(), lastUnneeded.orElse(0));
    long reached = revision;
    for (var entry : files.entrySet()) {
      var file = entry.getKey();
      boolean isOwn = file.writer() == current.writer() && file.number() > lastOwn;
      if ((isOwn && file.number() != lastOwn + 1)
          || file.after() > reached
          || !numbers.contains(file.number() - 1)) {
        return problem(file.name(), "follows changes that are missing after revision " + reached);
      }
      lastOwn = isOwn ? file.number() : lastOwn;
      boolean grows = place.filesGrow() && file.equals(current);
      var scan = scan(file, entry.getValue(), grows, progress);
      // A writer that is killed truncates its file. The next writer then repeats the lost part.
      var problem = scan.problem(place.filesGrow() && !grows).filter(found -> !found.harmless());
      if (problem.isPresent()) {
        scans.remove(file);
        return problem;
      }
      reached = grows ? Long.MAX_VALUE : Math.max(reached, scan.end().revision());
    }
    return Optional.empty();
  }

  private ChangesScan scan(ChangesFile file, Stored stored, boolean grows, ReadListener progress)
      throws IOException {
    var known = scans.get(file);
    long now = source.clock().nanoTime();
    if (known != null && (known.stored.equals(stored) || (grows && now - known.rereadNanos < 0))) {
      return known.scan;
    }
    var scan = new ChangesScan(place, file, progress);
    scan.check(unused -> true);
    scans.put(
        file,
        new Scanned(
            stored,
            scan,
            now + TimeUnit.SECONDS.toNanos(stored.bytes() / REREAD_BYTES_PER_SECOND)));
    return scan;
  }

  private static Optional<Problem> problem(String file, String description) {
    return Optional.of(new Problem(file, description, false));
  }
}
