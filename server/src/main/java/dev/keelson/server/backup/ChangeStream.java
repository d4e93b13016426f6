package dev.keelson.server.backup;

import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.PartHead;
import dev.keelson.api.backup.SavedChange;
import dev.keelson.server.support.age.Recipients;
import dev.keelson.storage.mvcc.Revision;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Writes the changes since a backup in revision order, so that each state between two backups can
 * be restored. A new leader continues where the previous one stopped. Used by one thread, and not
 * after a failure: the stream is then resumed from what the location really has.
 */
final class ChangeStream {
  /** A part is written once it has this size, which limits memory use. */
  private static final int PART_BYTES = 1 << 20;

  /** An empty part records that nothing was written, which a restore to a time needs to know. */
  private static final long LONGEST_SILENCE_SECONDS = 60;

  /** A follower that stays behind the saved changes for longer was reset to an older state. */
  private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Context context;
  private final StateRecorder states;
  private final long openedNanos;
  private ChangesFile file;

  /** Whether the file exists and can grow. */
  private boolean begun;

  /** All changes up to here are written. */
  private long revision;

  /** Of a resumed stream, until the store has been compared with it. */
  private Optional<StreamEnd> unchecked = Optional.empty();

  private long writtenBefore;

  /** What a stream reads from and writes to. */
  record Context(
      BackupPlace place,
      BackupSource source,
      StoreAccess store,
      BackupHealth health,
      Recipients recipients) {}

  /** The result of {@link #append}. */
  enum Outcome {
    SAVED,
    /** The location is ahead of this follower, which has not applied everything yet. */
    BEHIND,
    /** A compaction has removed unsaved changes. The stream has ended. */
    COMPACTED,
    /** The store has another history than the stream. The stream has ended. */
    DIVERGED
  }

  private ChangeStream(Context context, String id, long revision, int fileNumber) {
    this.context = context;
    this.file = new ChangesFile(id, revision, fileNumber, context.source.disks().own());
    this.revision = revision;
    this.openedNanos = context.source.clock().nanoTime();
    this.states = new StateRecorder(context.source.clock());
  }

  /** A new stream from the newest revision on. It needs a backup. */
  static ChangeStream begin(Context context) throws IOException {
    String id = "%08x".formatted(context.source.random().nextInt(Integer.MAX_VALUE));
    return new ChangeStream(context, id, context.store.read(StoreContent::revision), 0);
  }

  /**
   * Continues the stream of this cluster's newest backup.
   *
   * @param lastUsed the stream that this process wrote last, whose files may have been deleted
   * @return empty if all streams are of other clusters. A restored cluster is another one: it
   *     reuses revisions of the lost cluster for different changes. Also empty if the stream is
   *     encrypted to other recipients
   */
  static Optional<ChangeStream> resume(Context context, List<BackupFile> backups, String lastUsed)
      throws IOException {
    var all = ChangesFile.list(context.place);
    var newestFirst = Comparator.comparingLong(BackupFile::epochSeconds).reversed();
    for (var backup : backups.stream().sorted(newestFirst).distinct().toList()) {
      String id = backup.stream();
      var files = all.stream().filter(file -> file.stream().equals(id)).toList();
      if (files.isEmpty() && !id.isEmpty() && id.equals(lastUsed)) {
        return Optional.of(new ChangeStream(context, id, backup.revision(), 0));
      }
      if (!files.isEmpty() && context.source.disks().isKnown(files.getLast().writer())) {
        var end = StreamEnd.read(context.place, files, context.health::progress);
        if (end.recipientsId() != Parts.idOf(context.recipients)
            || backup.encrypted() == context.recipients.isEmpty()) {
          return Optional.empty(); // the new keys alone must be able to restore what follows
        }
        var stream = new ChangeStream(context, id, end.revision(), files.getLast().number());
        stream.unchecked = Optional.of(end);
        return Optional.of(stream);
      }
    }
    return Optional.empty();
  }

  String id() {
    return file.stream();
  }

  /** All changes up to here are written. */
  long revision() {
    return revision;
  }

  /**
   * Continues in another file, so that this one can be deleted some day. The file starts with the
   * whole state, because the backup may have seen one that the stream has missed.
   */
  void beginFile() {
    begun = false;
    states.reset();
  }

  /** Writes all changes since the last call. */
  Outcome append() throws IOException {
    if (begun) {
      context.place.checkGrowingFile();
    }
    return context.store.read(this::append);
  }

  private Outcome append(StoreContent content) throws IOException {
    long newest = content.revision();
    if (newest < revision) {
      long waited = context.source.clock().nanoTime() - openedNanos;
      boolean leads = context.source.leadsInTerm().getAsLong() != 0;
      return leads || waited > CATCH_UP_NANOS ? Outcome.DIVERGED : Outcome.BEHIND;
    }
    if (content.completeFromRevision() > revision + 1) {
      return Outcome.COMPACTED;
    }
    if (unchecked.isPresent() && unchecked.get().isContradictedBy(content, context.recipients)) {
      return Outcome.DIVERGED;
    }
    unchecked = Optional.empty();
    var gathered = new Gathered(content, context.source.epochSeconds().getAsLong() + 1);
    if (newest > revision) {
      content.forEachChange(revision + 1, gathered::add);
    }
    if (gathered.lastMain < newest) {
      gathered.write(gathered.lastMain); // a recovery has raised the revision
      return Outcome.DIVERGED;
    }
    var state = states.changedState(content, revision);
    if (newest > revision
        || state.isPresent()
        || gathered.before - writtenBefore >= LONGEST_SILENCE_SECONDS) {
      state.ifPresent(gathered.part::setState);
      gathered.write(newest);
    }
    if (content.compactRevision() > file.after()) {
      // Followers learn from the name of a new file that they may remove the compacted versions.
      begun = false;
      gathered.write(newest);
    }
    return Outcome.SAVED;
  }

  /** The part that is being made. */
  private final class Gathered {
    final PartContent.Builder part = PartContent.newBuilder();
    final long before;
    private final StoreContent content;
    private int bytes;

    /** The newest revision that follows the saved ones without a gap. */
    long lastMain = revision;

    Gathered(StoreContent content, long before) {
      this.content = content;
      this.before = before;
    }

    void add(Revision at, boolean delete, byte[] keyValue) throws IOException {
      if (at.main() > lastMain + 1) {
        return;
      }
      lastMain = at.main();
      if (bytes >= PART_BYTES) {
        // More changes of this revision may follow.
        write(Math.max(revision, at.main() - 1));
      }
      part.addChanges(
          SavedChange.newBuilder()
              .setMain(at.main())
              .setSub(at.sub())
              .setDelete(delete)
              .setKeyValue(UnsafeByteOperations.unsafeWrap(keyValue)));
      bytes += keyValue.length;
    }

    void write(long complete) throws IOException {
      if (!begun || !context.place.filesGrow()) {
        file = new ChangesFile(file.stream(), revision, file.number() + 1, file.writer());
      }
      var head =
          PartHead.newBuilder()
              .setAfterRevision(revision)
              .setRevision(complete)
              .setBeforeEpochSeconds(before);
      states.addChanges(part, content, revision, complete);
      byte[] encoded = Parts.encode(head.build(), part.build(), context.recipients);
      context.store.inLocation(() -> context.place.append(file.name(), encoded));
      context.health.progress();
      begun = true;
      revision = complete;
      writtenBefore = before;
      part.clear();
      bytes = 0;
    }
  }
}
