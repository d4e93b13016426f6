package dev.keelson.server.backup;

import dev.keelson.api.console.BackupListing;
import dev.keelson.api.console.BackupSpan;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.work.LowPriority;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.backup.SavedStream.Moment;
import dev.keelson.server.config.BackupLocation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Lists the revisions that a location holds, for the console. Unlike {@link Coverage}, it reads
 * only the names of the files and the last change file of each span, so it does not find corrupt
 * files. Thread-safe.
 */
public final class BackupOutline {
  private static final long REUSE_MILLIS = 30_000;
  private static final int MAX_ROWS = 200;

  private final BackupLocation location;
  private final Disk disk;
  private final LongSupplier epochMillis;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile Optional<BackupListing> latest = Optional.empty();

  public BackupOutline(BackupLocation location, Disk disk, LongSupplier epochMillis) {
    this.location = location;
    this.disk = disk;
    this.epochMillis = epochMillis;
  }

  /**
   * The latest listing; empty before the first. If it is old, the next one begins on a thread of
   * its own ("keelson-backup-list"), because the location may hang.
   */
  public Optional<BackupListing> recent() {
    var known = latest;
    long age = epochMillis.getAsLong() - known.map(BackupListing::getTimeMillis).orElse(0L);
    if (Math.abs(age) > REUSE_MILLIS && running.compareAndSet(false, true)) {
      try {
        ThreadPool.startDaemon("keelson-backup-list", this::refresh);
      } catch (RejectedExecutionException e) {
        running.set(false); // the next call tries again
      }
    }
    return known;
  }

  private void refresh() {
    LowPriority.ofThisThread();
    var listing = BackupListing.newBuilder();
    try (var place = BackupPlaces.open(location, disk)) {
      listing = of(place).toBuilder();
    } catch (IOException | RuntimeException | LinkageError e) {
      listing.addProblems("failed to list the location: " + e);
    } finally {
      latest = Optional.of(listing.setTimeMillis(epochMillis.getAsLong()).build());
      running.set(false);
    }
  }

  static BackupListing of(BackupPlace place) throws IOException {
    var spans = new ArrayList<BackupSpan>();
    var listing = BackupListing.newBuilder();
    for (var timeline : Timelines.read(place, unused -> {}).all()) {
      for (var stream : timeline.streams()) {
        spans.addAll(spans(timeline.id(), stream));
        listing.setEncrypted(
            listing.getEncrypted() || stream.backups().stream().anyMatch(BackupFile::encrypted));
        stream.problems().stream()
            .filter(problem -> !problem.harmless() && listing.getProblemsCount() < MAX_ROWS)
            .forEach(problem -> listing.addProblems(problem.line()));
      }
    }
    spans.sort(
        Comparator.comparingLong(BackupSpan::getLastMillis)
            .thenComparingLong(BackupSpan::getLastRevision));
    return listing.addAllSpans(spans.reversed().stream().limit(MAX_ROWS).toList()).build();
  }

  private static List<BackupSpan> spans(String timeline, SavedStream stream) throws IOException {
    var spans = new ArrayList<BackupSpan.Builder>();
    for (var backup : stream.backups()) {
      var first = Moment.of(backup);
      if (spans.isEmpty() || first.revision() > spans.getLast().getLastRevision() + 1) {
        spans.add(
            BackupSpan.newBuilder()
                .setHistory(timeline)
                .setFirstRevision(first.revision())
                .setFirstMillis(first.time().toEpochMilli()));
      }
      var span = spans.getLast();
      span.setFullBackups(span.getFullBackups() + 1);
      boolean isCovered = first.revision() <= span.getLastRevision();
      extend(span, first);
      if (!isCovered) {
        follow(stream, stream.planFrom(first.revision()), span);
      }
    }
    return spans.stream().map(BackupSpan.Builder::build).toList();
  }

  private static void extend(BackupSpan.Builder span, Moment to) {
    span.setLastRevision(Math.max(span.getLastRevision(), to.revision()))
        .setLastMillis(Math.max(span.getLastMillis(), to.time().toEpochMilli()));
  }

  /** Reads only the last file before each gap. For any other, the next name shows its end. */
  private static void follow(SavedStream stream, RestorePlan plan, BackupSpan.Builder span)
      throws IOException {
    var files = plan.files();
    for (int i = 0; i < files.size() && files.get(i).after() <= span.getLastRevision(); i++) {
      boolean isEnd = i + 1 == files.size() || plan.afterGap().contains(files.get(i + 1));
      extend(
          span, isEnd ? stream.scan(files.get(i)).end() : new Moment(files.get(i + 1).after(), 0));
    }
  }
}
