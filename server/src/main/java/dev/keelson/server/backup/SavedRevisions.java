package dev.keelson.server.backup;

import dev.keelson.api.backup.SavedChange;
import dev.keelson.etcd.store.ChangeConsumer;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The keys' history in one stream of backups and change files, for readers that need no leases,
 * users or alarms. Used by one thread.
 */
public final class SavedRevisions implements Closeable {
  private final SavedStream stream;
  private final OpenBackup backup;

  /** A stream of a location, before any of its backups is opened. */
  public static final class Candidate {
    private final SavedStream stream;
    private final SavedStream.Moment end;
    private final Timelines timelines;
    private final Timeline timeline;

    private Candidate(Timelines timelines, Timeline timeline, SavedStream stream)
        throws IOException {
      this.timelines = timelines;
      this.timeline = timeline;
      this.stream = stream;
      this.end = stream.end();
    }

    /** The ID of its timeline. */
    public String id() {
      return timeline.id();
    }

    /** Whether its files name their timeline. Those of earlier releases do not. */
    public boolean namesTimeline() {
      return stream.identity().hasTimeline();
    }

    /**
     * The last revision that it shares with the timeline of a stream: any if it is part of it, and
     * that of the fork if it is part of an ancestor. 0 if none is known.
     */
    public long lastSharedWith(String streamId) {
      long shared = Long.MAX_VALUE;
      var next = timelines.find(streamId);
      for (int depth = 0; next.isPresent() && depth < timelines.all().size(); depth++) {
        if (next.get().equals(timeline)) {
          return shared;
        }
        shared = Math.min(shared, next.get().info().getForkRevision());
        next = timelines.parentOf(next.get());
      }
      return 0;
    }

    /** The revision of its oldest backup, which may also hold earlier revisions. */
    public long firstRevision() {
      return stream.backups().getFirst().revision();
    }

    public long lastRevision() {
      return end.revision();
    }

    public Instant lastWritten() {
      return end.time();
    }

    /** The numbers of the data directories of the members that wrote it. */
    public Set<Long> writers() {
      return stream.writers();
    }

    /** Reads the changes of its last files, which may repeat or lack some. */
    public void lastChanges(ChangeConsumer consumer) throws IOException {
      stream.forEachPart(
          end.revision() - 1,
          end.revision(),
          part -> {
            for (SavedChange change : part.content().getChangesList()) {
              consumer.change(SavedStream.parse(change));
            }
            return true;
          });
    }

    /**
     * Opens a backup from which the keys of a revision, and the changes after it, can be read.
     *
     * @param temporary receives the copy of a remote or encrypted backup, which is unlinked once it
     *     is open
     * @param skipped is told of each unusable backup
     */
    public Optional<SavedRevisions> open(
        long revision, BackupDirectory temporary, Consumer<Problem> skipped) throws IOException {
      // The nearest earlier backup comes first. The next later one may not have compacted it yet.
      var files = new ArrayDeque<BackupFile>();
      for (BackupFile file : stream.backups()) {
        if (file.revision() > revision) {
          files.addLast(file);
          break;
        }
        files.addFirst(file);
      }
      var opener = new OpenBackup.Opener(stream.place(), temporary, unused -> {});
      var found = opener.first(List.copyOf(files), skipped);
      if (found.isEmpty()) {
        return Optional.empty();
      }
      var backup = found.get();
      try {
        if (backup.store().compactedRevision() <= revision) {
          return Optional.of(new SavedRevisions(stream, backup));
        }
      } catch (IOException e) {
        backup.close();
        throw e;
      }
      backup.close();
      return Optional.empty();
    }
  }

  private SavedRevisions(SavedStream stream, OpenBackup backup) {
    this.stream = stream;
    this.backup = backup;
  }

  /** The streams that have a backup, the most recently written first. */
  public static List<Candidate> candidates(BackupPlace place) throws IOException {
    var found = new ArrayList<Candidate>();
    var timelines = Timelines.read(place, unused -> {});
    for (Timeline timeline : timelines.all()) {
      for (SavedStream stream : timeline.streams()) {
        if (!stream.backups().isEmpty()) {
          found.add(new Candidate(timelines, timeline, stream));
        }
      }
    }
    found.sort(Comparator.comparing(Candidate::lastWritten).reversed());
    return found;
  }

  /**
   * Reads the changes after one revision and up to another, oldest first. From revision 0, they
   * include the version of every key that is current at the revision for which this was opened.
   *
   * @param enough ends the read early
   * @return the revision up to which all changes were read; below {@code last} at a gap or the end
   */
  public long read(long after, long last, ChangeConsumer consumer, BooleanSupplier enough)
      throws IOException {
    ChangeConsumer within =
        change -> {
          if (change.main() > after && change.main() <= last) {
            consumer.change(change);
          }
        };
    long base = backup.file().revision();
    if (after < base) {
      backup.store().changes(within);
    }
    // Files that were added since the stream was listed count too.
    var current =
        base < last
            ? SavedStream.find(stream.place(), unused -> {}, stream.id())
            : Optional.of(stream);
    return current.orElse(stream).forEachChange(base, last, within, enough);
  }

  @Override
  public void close() throws IOException {
    backup.close();
  }
}
