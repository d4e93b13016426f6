package dev.keelson.server.backup;

import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.PartHead;
import dev.keelson.api.backup.SavedChange;
import dev.keelson.api.backup.TimeRange;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.state.timeline.StoreTimeline;
import dev.keelson.server.support.age.Recipients;
import dev.keelson.storage.mvcc.Revision;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Optional;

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

  /** The clocks of two leaders may differ by this much. Time then stands still in the heads. */
  static final long SKEW_SECONDS = 3;

  private final Context context;
  private final StateRecorder states;
  private final int lastInherited;

  private ChangesFile file;

  /**
   * The head of an empty part that takes the next file number in a bucket. An upload with that
   * number may have timed out, even before a restart, and would replace a newer object when it
   * arrives. With a name of its own, it only overlaps the next files, like one of a deposed leader.
   * The number cannot be skipped, because readers take a gap for a loss.
   */
  private Optional<PartHead> placeholder = Optional.empty();

  /** Whether the file exists and can grow. */
  private boolean begun;

  /** All changes up to here are written. */
  private long revision;

  /** The fields that each head takes over from the one before, in any stream of the timeline. */
  private final PartHead.Builder carried;

  private long writtenBefore;
  private long writtenCompaction;
  private long lastIndex;

  /** What a stream reads from and writes to. */
  record Context(
      BackupPlace place,
      BackupSource source,
      StoreAccess store,
      BackupHealth health,
      ServerConfig.Backup rule) {
    Recipients recipients() {
      return rule.recipients();
    }
  }

  /** The result of {@link #append}. */
  enum Outcome {
    SAVED,
    /** Another writer has continued the stream. It must be read again. */
    OVERTAKEN,
    /** A compaction has removed unsaved changes. The stream has ended. */
    COMPACTED,
    /** The store has another history than the stream. The stream has ended. */
    DIVERGED
  }

  /**
   * Continues a stream.
   *
   * @param previous the last head of the timeline
   * @param end the last head of this stream, which may be older
   */
  ChangeStream(
      Context context, String id, long revision, int fileNumber, PartHead previous, PartHead end) {
    this.carried =
        PartHead.newBuilder()
            .setTimeline(previous.getTimeline())
            .setStreamNumber(previous.getStreamNumber())
            .setRolledBackFrom(previous.getRolledBackFrom())
            .setBeforeEpochSeconds(previous.getBeforeEpochSeconds());
    if (previous.hasRepeatedTimes()) {
      carried.setRepeatedTimes(previous.getRepeatedTimes());
    }
    this.context = context;
    if (fileNumber > 0 && !context.place.filesGrow()) {
      var head = carried.clone().setAfterRevision(revision).setRevision(revision);
      head.setBeforeEpochSeconds(end.getBeforeEpochSeconds());
      if (end.hasPoint() && end.getRevision() == revision) {
        head.setPoint(end.getPoint());
      }
      placeholder = Optional.of(head.build());
    }
    this.lastInherited = fileNumber + (placeholder.isPresent() ? 1 : 0);
    this.file = new ChangesFile(id, revision, fileNumber, context.source.disks().own());
    this.revision = revision;

    this.states = new StateRecorder(context.source.clock(), context.source.wholeStateBytes());
  }

  /** A new stream from the newest revision on. It needs a backup. */
  static ChangeStream begin(Context context, PartHead previous) throws IOException {
    String id = "%08x".formatted(context.source.random().nextInt(Integer.MAX_VALUE));
    var next = previous.toBuilder().setStreamNumber(previous.getStreamNumber() + 1).build();
    return new ChangeStream(context, id, context.store.read(StoreContent::revision), 0, next, next);
  }

  /** The ID of its timeline. */
  String timeline() {
    return carried.getTimeline().getId();
  }

  /** What the next stream of the timeline takes over. */
  PartHead lastHead() {
    return carried.build();
  }

  /** The head for the whole of a view. It notes if the clock was set back. */
  PartHead headOf(StoreContent content) {
    long before = context.source.epochSeconds().getAsLong() + 1;
    long last = carried.getBeforeEpochSeconds();
    if (before < last - SKEW_SECONDS) {
      var times =
          carried.hasRepeatedTimes()
              ? carried.getRepeatedTimes()
              : TimeRange.newBuilder().setFirstEpochSeconds(before).build();
      carried
          .getRepeatedTimesBuilder()
          .setFirstEpochSeconds(Math.min(before, times.getFirstEpochSeconds()))
          .setLastEpochSeconds(Math.max(last, times.getLastEpochSeconds()));
    } else {
      before = Math.max(before, last);
    }
    var head = carried.setBeforeEpochSeconds(before).clone();
    StoreTimeline.of(content).point().ifPresent(head::setPoint);
    lastIndex = head.getPoint().getIndex();
    return head.setRevision(content.revision())
        .setCompactRevision(Math.max(content.compactRevision(), 0))
        .build();
  }

  /** The log index of the store when this stream last read it; 0 if it is not known. */
  long lastIndex() {
    return lastIndex;
  }

  /** Takes effect with the next part. */
  void acceptRollback() {
    carried.clearRolledBackFrom();
    beginFile();
  }

  /** The file that has the last part. */
  ChangesFile file() {
    return file;
  }

  /** This writer has created a file for each number after this one, up to that of {@link #file}. */
  int lastInherited() {
    return lastInherited;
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

  /**
   * Writes all changes since the last call.
   *
   * @param isLast whether the member stops
   */
  Outcome append(boolean isLast) throws IOException {
    if (begun) {
      context.place.checkGrowingFile();
    }
    return context.store.read(content -> append(content, isLast));
  }

  private Outcome append(StoreContent content, boolean isLast) throws IOException {
    long newest = content.revision();
    if (newest < revision) {
      return Outcome.DIVERGED;
    }
    if (content.completeFromRevision() > revision + 1) {
      return Outcome.COMPACTED;
    }
    if (isOvertaken()) {
      return Outcome.OVERTAKEN;
    }
    var head = headOf(content);
    long silence = head.getBeforeEpochSeconds() - writtenBefore;
    var state = states.changedState(content, revision, isLast);
    if (newest == revision
        && state.isEmpty()
        && head.getCompactRevision() == writtenCompaction
        && silence >= 0
        && silence < LONGEST_SILENCE_SECONDS) {
      return Outcome.SAVED;
    }

    var gathered = new Gathered(content, head);
    if (newest > revision) {
      content.forEachChange(revision + 1, gathered::add);
    }
    if (gathered.lastMain < newest) {
      gathered.write(gathered.lastMain); // a recovery has raised the revision
      return Outcome.DIVERGED;
    }
    state.ifPresent(gathered.part::mergeFrom);
    gathered.write(newest);
    writtenCompaction = head.getCompactRevision();
    if (content.compactRevision() > file.after()) {
      // Followers learn from the name of a new file that they may remove the compacted versions.
      if (context.place.filesGrow()) {
        beginFile();
        states.changedState(content, newest, isLast).ifPresent(gathered.part::mergeFrom);
      }
      gathered.write(newest);
    }
    return Outcome.SAVED;
  }

  /** The other writer is a new leader, or a cluster that was started from a copy of the disks. */
  private boolean isOvertaken() throws IOException {
    var later = new ArrayList<ChangesFile>();
    context.store.inLocation(
        () -> later.addAll(ChangesFile.list(context.place, file.stream(), revision)));
    return later.stream().anyMatch(other -> other.number() > file.number());
  }

  private void send(ChangesFile target, PartHead head, PartContent content) throws IOException {
    byte[] encoded = Parts.encode(head, content, context.recipients());
    context.store.inLocation(() -> context.place.append(target.name(), encoded));
    context.health.progress();
  }

  /** The part that is being made. */
  private final class Gathered {
    final PartContent.Builder part = PartContent.newBuilder();
    private final PartHead whole;
    private final StoreContent content;
    private int bytes;

    /** The newest revision that follows the saved ones without a gap. */
    long lastMain = revision;

    Gathered(StoreContent content, PartHead whole) {
      this.content = content;
      this.whole = whole;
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
      if (placeholder.isPresent()) {
        var empty = new ChangesFile(id(), revision, lastInherited, ChangesFile.PLACEHOLDER);
        send(empty, placeholder.get(), PartContent.getDefaultInstance());
        placeholder = Optional.empty();
      }
      if (!begun || !context.place.filesGrow()) {
        int number = Math.max(file.number(), lastInherited) + 1;
        file = new ChangesFile(file.stream(), revision, number, file.writer());
      }
      var head = whole.toBuilder().setAfterRevision(revision).setRevision(complete);
      if (complete < whole.getRevision()) {
        head.clearCompactRevision();
      }
      states.addChanges(part, content, revision, complete);
      send(file, head.build(), part.build());
      begun = true;
      revision = complete;
      writtenBefore = whole.getBeforeEpochSeconds();
      part.clear();
      bytes = 0;
    }
  }
}
