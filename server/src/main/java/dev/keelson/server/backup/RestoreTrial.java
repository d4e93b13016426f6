package dev.keelson.server.backup;

import dev.keelson.api.console.Trial;
import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the newest backup and all changes after it as a restore does, once a day, and keeps nothing
 * of it. A fault is known before the backup is needed.
 */
public final class RestoreTrial {
  private static final Logger log = LoggerFactory.getLogger(RestoreTrial.class);
  private static final long INTERVAL_SECONDS = 24 * 3_600;

  private final BackupPlace place;
  private final Disk disk;
  private final Path directory;

  /** There only while a copy is read. */
  private final Path scratch;

  private final LongAdder passes = new LongAdder();
  private final LongAdder failures = new LongAdder();

  private volatile Optional<Trial> last = Optional.empty();

  /** By the clock of the machine; of this process. */
  private long lastEpochSeconds;

  /**
   * Of one place.
   *
   * @param directory in which a copy of a distant backup may lie meanwhile
   */
  public RestoreTrial(BackupPlace place, Disk disk, Path directory) {
    this.place = place;
    this.disk = disk;
    this.directory = directory;
    this.scratch = directory.resolve("backup.trial");
  }

  /** Trials that were made, with those that failed. */
  long passes() {
    return passes.sum();
  }

  Optional<Trial> last() {
    return last;
  }

  long failures() {
    return failures.sum();
  }

  /**
   * Makes a trial if it is time; a fault is logged and counted, and tried again next time.
   *
   * @param stream the id of the stream that this member writes; the location may hold others
   * @param backupBytes size of the newest backup
   * @param reading is told what was read
   * @throws IOException if that has ended it
   */
  void runIfDue(String stream, long backupBytes, long epochSeconds, ReadListener reading)
      throws IOException {
    if (Math.abs(epochSeconds - lastEpochSeconds) < INTERVAL_SECONDS) {
      return;
    }
    disk.deleteTree(scratch); // of a process that was killed
    // The member's own data must go on to have more room than the copy takes.
    boolean isHere = place.local(BackupFile.PREFIX).isPresent();
    if (!isHere && disk.usableBytes(directory) / 2 < backupBytes) {
      log.warn(
          "skipped the trial restore of the newest backup: not enough disk space place={}", place);
      lastEpochSeconds = epochSeconds;
      return;
    }
    var result = Trial.newBuilder().setTimeMillis(epochSeconds * 1_000);
    try {
      long revision = read(stream, reading.unchecked());
      lastEpochSeconds = epochSeconds;
      result.setRevision(revision);
      log.info(
          "trial restore of the newest backup succeeded place={} revision={}", place, revision);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (IOException | RuntimeException e) {
      failures.increment();
      result.setError(e.toString());
      log.error(
          "trial restore of the newest backup failed place={} reason={}: writing a new backup",
          place,
          e.toString());
    } finally {
      disk.deleteTree(scratch);
    }
    last = Optional.of(result.build());
    passes.increment();
  }

  private long read(String stream, ReadListener reading) throws IOException {
    var temporary = new BackupDirectory(disk, scratch);
    var opener = new OpenBackup.Opener(place, temporary, reading);
    try (var saved = RestoreSearch.openStream(opener, stream)) {
      // A restore would fall back to an older backup, but the trial is about the newest.
      if (saved.skippedBackup().isPresent()) {
        throw new IOException(saved.skippedBackup().get().line());
      }
      var order = new HistoryOrder(place.toString(), saved.revision());
      saved.changes(
          change -> {
            order.check(change);
            reading.read(change.keyValue().getSerializedSize());
          });
      var unused = saved.state(ignored -> true);
      return saved.revision();
    }
  }
}
