package dev.keelson.server.backup;

import com.google.common.collect.Maps;
import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the expired backups of this cluster's timeline, and the changes that no remaining backup
 * needs. Backups of other timelines are never deleted: a cluster that started empty by mistake must
 * not replace the backups of the real one. Used by one thread.
 */
final class Retention {
  private static final Logger log = LoggerFactory.getLogger(Retention.class);

  /**
   * A stream has no backup while another member writes its first one. That member adds changes at
   * least once a minute.
   */
  private static final long SILENCE_OF_ENDED_SECONDS = 3_600;

  private final BackupPlace place;
  private final BackupSource source;
  private final ServerConfig.Backup rule;
  private final RestorabilityCheck check;
  private final Set<String> ours;
  private final Map<String, Size> sizes = new HashMap<>();

  /** The size of a stream's change files, and since when this process has seen it. */
  private record Size(long bytes, long sinceNanos) {}

  /** {@code ours} has the streams of the timeline, and is kept up to date by the caller. */
  Retention(ChangeStream.Context context, RestorabilityCheck check, Set<String> ours) {
    this.place = context.place();
    this.source = context.source();
    this.rule = context.rule();
    this.check = check;
    this.ours = ours;
  }

  /**
   * Applies the rule after a backup was written and verified. A wrong clock alone must not delete a
   * backup, so it also needs as many successors as the retention has intervals.
   */
  void apply(BackupFile written, ReadListener progress) throws IOException {
    var backups = newestFirst();
    backups.remove(written);
    backups.addFirst(written);
    long successors = Math.max(rule.keep(), rule.retentionSeconds() / rule.intervalSeconds());
    delete(expired(backups, successors, written.epochSeconds()), written.stream(), progress);
  }

  /**
   * Deletes the oldest expired backup from a full location, if a newer one is verified now.
   *
   * @param current the stream that this member writes
   * @return whether there was one
   */
  boolean freeSpace(String current, ReadListener progress) throws IOException {
    var backups = newestFirst();
    var expired = expired(backups, rule.keep(), source.epochSeconds().getAsLong());
    if (expired.isEmpty()) {
      return false;
    }
    for (var newer : backups.subList(0, backups.size() - 1)) {
      if (check.isIntact(newer, progress)) {
        delete(List.of(backups.getLast()), current, progress);
        return true;
      }
    }
    log.warn(
        "keeping an expired backup in a full location, because no newer one is known to be"
            + " intact; add disk space, or check the newer ones with `keelson snapshot verify`"
            + " place={} file={}",
        place,
        backups.getLast().name());
    return false;
  }

  /** Of this timeline, in which the revision never falls. */
  private List<BackupFile> newestFirst() throws IOException {
    var backups = new ArrayList<>(BackupFile.list(place).descendingKeySet());
    backups.removeIf(backup -> !ours.contains(backup.stream()));
    return backups;
  }

  /** A backup is at least as old as those after it, whatever its name says. */
  private List<BackupFile> expired(List<BackupFile> newestFirst, long kept, long nowEpochSeconds) {
    long age = 0;
    for (int i = 0; i < newestFirst.size(); i++) {
      age = Math.max(age, nowEpochSeconds - newestFirst.get(i).epochSeconds());
      if (i >= kept && age > 0 && age >= rule.retentionSeconds()) {
        return newestFirst.subList(i, newestFirst.size());
      }
    }
    return List.of();
  }

  private void delete(List<BackupFile> expired, String current, ReadListener progress)
      throws IOException {
    for (var backup : expired) {
      check.expired(backup);
      delete(backup.name(), "expired", progress);
    }
    var digests = place.list(BackupFile.DIGEST_PREFIX); // first: each is written after its backup
    var retained = BackupFile.list(place).keySet();
    var all = ChangesFile.list(place, "");
    var streams = all.keySet().stream().collect(Collectors.groupingBy(ChangesFile::stream));
    sizes.keySet().retainAll(streams.keySet());
    for (var stream : streams.entrySet()) {
      String id = stream.getKey();
      var files = stream.getValue();
      var oldest = retained.stream().filter(backup -> backup.stream().equals(id)).findFirst();
      var gone = expired.stream().filter(backup -> backup.stream().equals(id)).findFirst();
      List<ChangesFile> unneeded = List.of();
      if (oldest.isPresent() && ours.contains(id)) {
        unneeded = before(oldest.get(), gone, files);
      } else if (oldest.isEmpty()
          && !id.equals(current)
          && (gone.isPresent()
              || isAbandoned(
                  id, Maps.filterKeys(all, file -> file.stream().equals(id)).values()))) {
        unneeded = files;
      }
      for (var file : unneeded) {
        delete(file.name(), "no backup needs these changes", progress);
      }
    }
    for (var digest : digests) {
      if (BackupFile.isDigestName(digest.name())
          && retained.stream().noneMatch(file -> digest.name().startsWith(file.digestName("")))) {
        delete(digest.name(), "its backup was deleted", progress);
      }
    }
  }

  /**
   * The files before the plan of a stream's oldest backup. A file of unknown content expires with a
   * backup of an earlier revision that was written after the file had begun.
   *
   * @param expired the newest backup of the stream that has just been deleted
   */
  private List<ChangesFile> before(
      BackupFile oldest, Optional<BackupFile> expired, List<ChangesFile> files) {
    var heads = new HeadCache(place);
    var plan = RestorePlan.of(oldest.revision(), files, heads);
    long passed = expired.map(BackupFile::revision).filter(at -> at < oldest.revision()).orElse(0L);
    var unneeded =
        plan.files().stream()
            .filter(file -> !plan.unknown().contains(file) || file.after() >= passed)
            .findFirst()
            .map(first -> files.subList(0, files.indexOf(first)))
            .orElse(List.of());
    if (expired.isPresent()) {
      return unneeded;
    }
    // A backup that was moved away may be put back, so its changes stay for the retention period.
    long limit = oldest.epochSeconds() - rule.retentionSeconds();
    int old = 0;
    for (int i = 0; i < unneeded.size(); i++) {
      var head = heads.firstIfReadable(unneeded.get(i));
      if (head.isPresent() && head.get().getBeforeEpochSeconds() > limit) {
        break;
      }
      old = head.isPresent() ? i + 1 : old;
    }
    return unneeded.subList(0, old);
  }

  /** Whether a stream without a backup has stopped growing, and nothing depends on it. */
  private boolean isAbandoned(String stream, Collection<Stored> files) throws IOException {
    long now = source.clock().nanoTime();
    var size = new Size(files.stream().mapToLong(Stored::bytes).sum(), now);
    var seen = sizes.merge(stream, size, (old, next) -> old.bytes == next.bytes ? old : next);
    long silence = TimeUnit.NANOSECONDS.toSeconds(now - seen.sinceNanos);
    // Without such changes, an older state of another timeline would seem to be its newest.
    return silence >= SILENCE_OF_ENDED_SECONDS
        && (ours.contains(stream)
            ? silence >= rule.retentionSeconds()
            : !Timelines.read(place, unused -> {}).hasBackupsIn(stream));
  }

  private void delete(String name, String reason, ReadListener progress) throws IOException {
    place.delete(name);
    log.info("deleted a backup file place={} file={} reason={}", place, name, reason);
    progress.read(0);
  }
}
