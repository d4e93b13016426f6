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

/**
 * Deletes this cluster's expired backups, and the changes that no remaining backup needs. Backups
 * of other clusters are never deleted: a cluster that started empty by mistake must not replace the
 * backups of the real one.
 *
 * @param progress runs after each deletion
 */
record Retention(
    BackupPlace place, ServerConfig.Backup rule, BackupWriters disks, StoreAccess.Action progress) {
  /**
   * A stream has no backup while another member writes its first one. That member adds changes at
   * least once a minute.
   */
  private static final Duration SILENCE_OF_ENDED = Duration.ofHours(1);

  /** Applies the rule after a backup was written. */
  void apply(BackupFile written) throws IOException {
    Map<String, Changes> streams = new HashMap<>();
    Set<String> ours = new HashSet<>(Set.of(written.stream()));
    for (var stored : place.list(ChangesFile.PREFIX)) {
      var file = ChangesFile.of(stored.name());
      if (file.isPresent()) {
        streams
            .computeIfAbsent(file.get().stream(), unused -> new Changes())
            .add(file.get(), stored);
        if (disks.isKnown(file.get().writer())) {
          ours.add(file.get().stream());
        }
      }
    }
    Map<String, Long> oldestKept = new HashMap<>();
    int newer = 0;
    for (var backup : newestFirst()) {
      // A backup from the future, after the clock was set back, must not displace the newest one.
      boolean counts =
          ours.contains(backup.stream()) && backup.epochSeconds() <= written.epochSeconds();
      long age = written.epochSeconds() - backup.epochSeconds();
      if (counts && newer++ >= rule.keep() && age > 0 && age >= rule.retentionSeconds()) {
        delete(backup.name());
      } else {
        oldestKept.merge(backup.stream(), backup.revision(), Math::min);
      }
    }
    deleteChanges(streams, ours, oldestKept);
  }

  private List<BackupFile> newestFirst() throws IOException {
    return place.list(BackupFile.PREFIX).stream()
        .flatMap(stored -> BackupFile.of(stored.name()).stream())
        .sorted(Comparator.comparingLong(BackupFile::epochSeconds).reversed())
        .toList();
  }

  private void deleteChanges(
      Map<String, Changes> streams, Set<String> ours, Map<String, Long> oldestKept)
      throws IOException {
    // By the location's clock: this member has just written there.
    var now = streams.values().stream().map(Changes::last).max(Comparator.naturalOrder());
    for (var stream : streams.entrySet()) {
      Changes changes = stream.getValue();
      Long oldest = oldestKept.get(stream.getKey());
      List<ChangesFile> unneeded = List.of();
      if (oldest != null && ours.contains(stream.getKey())) {
        unneeded = changes.before(oldest);
      } else if (oldest == null
          && changes.last.isBefore(now.orElseThrow().minus(SILENCE_OF_ENDED))) {
        unneeded = changes.files;
      }
      for (var file : unneeded) {
        delete(file.name());
      }
    }
  }

  private void delete(String name) throws IOException {
    place.delete(name);
    progress.run();
  }

  /** The files of a stream. */
  private static final class Changes {
    final List<ChangesFile> files = new ArrayList<>();
    Instant last = Instant.MIN;

    void add(ChangesFile file, Stored stored) {
      files.add(file);
      last = stored.written().isAfter(last) ? stored.written() : last;
    }

    Instant last() {
      return last;
    }

    /** The files that a restore from this revision does not read. */
    List<ChangesFile> before(long revision) {
      long next =
          files.stream()
              .mapToLong(ChangesFile::after)
              .filter(after -> after <= revision)
              .max()
              .orElse(0);
      return files.stream().filter(file -> file.after() < next).toList();
    }
  }
}
