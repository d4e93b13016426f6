package dev.keelson.server.backup;

import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the expired backups of this cluster's timeline, and the changes that no remaining backup
 * needs. Backups of other timelines are never deleted: a cluster that started empty by mistake must
 * not replace the backups of the real one.
 *
 * @param ours the streams of the timeline
 * @param readErrors counts the consecutive read errors of change files across passes
 * @param progress runs after each deletion
 */
record Retention(
    BackupPlace place,
    ServerConfig.Backup rule,
    Set<String> ours,
    Map<ChangesFile, Integer> readErrors,
    StoreAccess.Action progress) {
  private static final Logger log = LoggerFactory.getLogger(Retention.class);

  /**
   * A stream has no backup while another member writes its first one. That member adds changes at
   * least once a minute.
   */
  private static final Duration SILENCE_OF_ENDED = Duration.ofHours(1);

  /**
   * Applies the rule after a backup was written. A wrong clock alone must not delete a backup, so
   * it also needs as many successors as the retention has intervals.
   */
  void apply(BackupFile written) throws IOException {
    var backups = newestFirst();
    backups.remove(written);
    backups.addFirst(written);
    long successors = Math.max(rule.keep(), rule.retentionSeconds() / rule.intervalSeconds());
    var expired = expired(backups, successors, written.epochSeconds());
    for (var backup : expired) {
      delete(backup.name(), "expired");
    }
    // Unless one has expired, a backup was moved away, and may be put back.
    deleteChanges(Duration.ofSeconds(expired.isEmpty() ? rule.retentionSeconds() : 0));
  }

  /**
   * Deletes the oldest expired backup from a full location, if a newer one can replace it.
   *
   * @return whether there was one
   */
  boolean makeRoom(long nowEpochSeconds, RestorabilityCheck check) throws IOException {
    var backups = newestFirst();
    var expired = expired(backups, rule.keep(), nowEpochSeconds);
    if (expired.isEmpty()) {
      return false;
    }
    var oldest = expired.getLast();
    if (!hasIntact(backups.subList(0, backups.indexOf(oldest)), check)) {
      log.warn(
          "keeping an expired backup in a full location, because no newer one is known to be"
              + " intact; add disk space, or check the newer ones with `keelson snapshot verify`"
              + " place={} file={}",
          place,
          oldest.name());
      return false;
    }
    delete(oldest.name(), "expired, and the location is full");
    deleteChanges(Duration.ZERO);
    return true;
  }

  /**
   * A member has no key for encrypted backups, and can check only those that it writes. It does not
   * rely on a single other one, which may have been corrupted before a restart or failover.
   */
  private boolean hasIntact(List<BackupFile> backups, RestorabilityCheck check) throws IOException {
    int unchecked = 0;
    for (var backup : backups) {
      var file = check.find(backup).orElse(null);
      if (file == null) {
        continue;
      }
      if (backup.encrypted()
          ? check.isAsWritten(file) || (!check.wasModified(file) && ++unchecked > 1)
          : SnapshotCheck.ofDigest(place, file, unused -> progress.run()).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** The newest first. A backup is at least as old as those after it, whatever its name says. */
  private List<BackupFile> expired(List<BackupFile> newestFirst, long kept, long nowEpochSeconds) {
    var expired = new ArrayList<BackupFile>();
    long age = 0;
    long newer = 0;
    for (var backup : newestFirst) {
      age = Math.max(age, nowEpochSeconds - backup.epochSeconds());
      if (newer++ >= kept && age > 0 && age >= rule.retentionSeconds()) {
        expired.add(backup);
      }
    }
    return expired;
  }

  private List<BackupFile> all() throws IOException {
    return place.list(BackupFile.PREFIX).stream()
        .flatMap(stored -> BackupFile.of(stored.name()).stream())
        .toList();
  }

  /** Of this timeline, in which the revision never falls. */
  private List<BackupFile> newestFirst() throws IOException {
    return all().stream()
        .filter(backup -> ours.contains(backup.stream()))
        .sorted(
            Comparator.comparingLong(BackupFile::revision)
                .thenComparingLong(BackupFile::epochSeconds)
                .reversed())
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Keeps the files of this timeline that are younger than the given age. */
  private void deleteChanges(Duration minAge) throws IOException {
    Map<String, Changes> streams = new TreeMap<>();
    for (var stored : place.list(ChangesFile.PREFIX)) {
      ChangesFile.of(stored.name())
          .ifPresent(
              file ->
                  streams
                      .computeIfAbsent(file.stream(), unused -> new Changes())
                      .add(file, stored));
    }
    Map<String, Long> oldestKept = new HashMap<>();
    all().forEach(backup -> oldestKept.merge(backup.stream(), backup.revision(), Math::min));
    // By the location's clock: this member has just written there.
    var now = streams.values().stream().map(Changes::last).max(Comparator.naturalOrder());
    for (var stream : streams.entrySet()) {
      Changes changes = stream.getValue();
      Long oldest = oldestKept.get(stream.getKey());
      List<ChangesFile> unneeded = List.of();
      if (oldest != null && ours.contains(stream.getKey())) {
        unneeded = before(oldest, changes.files);
      } else if (oldest == null
          && changes.last.isBefore(now.orElseThrow().minus(SILENCE_OF_ENDED))
          && !showsLossOfOthers(stream.getKey())) {
        unneeded = changes.files;
      }
      for (var file : unneeded) {
        if (!ours.contains(file.stream())
            || !changes
                .written
                .getOrDefault(file, Instant.MIN)
                .isAfter(now.orElseThrow().minus(minAge))) {
          delete(file.name(), "no backup needs these changes");
          readErrors.remove(file);
        }
      }
    }
  }

  /**
   * The files that a restore from this revision does not read. A file without a part, as a full
   * location leaves it, replaces no other: only parts name the stream's timeline.
   */
  private List<ChangesFile> before(long revision, List<ChangesFile> files) throws IOException {
    var newestFirst = files.stream().sorted(ChangesFile.ORDER.reversed()).toList();
    for (ChangesFile next : newestFirst) {
      if (next.after() <= revision && PartReader.firstHead(place, next).isPresent()) {
        var earlier = newestFirst.stream().filter(file -> file.after() < next.after()).toList();
        return earlier.subList(countNeeded(earlier, revision), earlier.size()).reversed();
      }
    }
    return List.of();
  }

  /**
   * A writer's last file is needed if its first part reaches the revision of the backup. It can
   * hold later leases and users, or later changes. The files after it stay too, to leave no gap.
   *
   * <p>A read error may be temporary. So that an unreadable file cannot keep all later files
   * forever, it expires once the error has lasted for several passes, and another writer has two
   * files between it and the backup.
   */
  private int countNeeded(List<ChangesFile> newestFirst, long revision) {
    var writers = new HashSet<Long>();
    int count = 0;
    for (int i = 0; i < newestFirst.size(); i++) {
      var file = newestFirst.get(i);
      if (writers.add(file.writer()) && isNeeded(file, revision, i < writers.size())) {
        count = i + 1;
      }
    }
    return count;
  }

  private boolean isNeeded(ChangesFile file, long revision, boolean isNextToBackup) {
    try {
      var head = PartReader.firstHead(place, file);
      readErrors.remove(file);
      return head.isPresent() && head.get().getRevision() >= revision;
    } catch (IOException e) {
      log.warn(
          "failed to read an old change file place={} file={} reason={}",
          place,
          file.name(),
          e.toString());
      return readErrors.merge(file, 1, Integer::sum) < RestorabilityCheck.READ_ATTEMPTS
          || isNextToBackup;
    }
  }

  /** Without such changes, an older state of another timeline would seem to be its newest. */
  private boolean showsLossOfOthers(String stream) throws IOException {
    return !ours.contains(stream) && Timelines.read(place, unused -> {}).hasBackupsIn(stream);
  }

  private void delete(String name, String reason) throws IOException {
    place.delete(name);
    log.info("deleted a backup file place={} file={} reason={}", place, name, reason);
    progress.run();
  }

  /** The files of a stream. */
  private static final class Changes {
    final List<ChangesFile> files = new ArrayList<>();
    final Map<ChangesFile, Instant> written = new HashMap<>();
    Instant last = Instant.MIN;

    void add(ChangesFile file, Stored stored) {
      files.add(file);
      written.put(file, stored.written());
      last = stored.written().isAfter(last) ? stored.written() : last;
    }

    Instant last() {
      return last;
    }
  }
}
