package dev.keelson.server.backup;

import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.PartHead;
import dev.keelson.api.backup.SavedChange;
import dev.keelson.api.backup.SavedLease;
import dev.keelson.api.backup.SavedState;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.timeline.LogPoint;
import dev.keelson.server.backup.PartReader.Part;
import dev.keelson.server.backup.SavedStream.Moment;
import dev.keelson.server.state.timeline.StoreTimeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Follows the changes after one backup up to a limit, without restoring them. It finds how far they
 * lead, and the leases, users, roles and alarms there. Both restore and status decide by it, so
 * they agree about what can be restored.
 */
final class Replay implements SavedStream.PartConsumer {
  /** A writer continues in another part after this many bytes, and saves the state in the last. */
  static final int SPLIT_BYTES = 1 << 20;

  /** Parts after the limit that are searched for a lease that keys name but no state has had. */
  private static final int LOOK_AHEAD = 16;

  private final SavedStream stream;
  private final Moment base;
  private final Moment limit;
  private final long lastIndex;
  private final long baseIndex;
  private final ChangeCursor cursor;
  private final Map<Long, StateDecoder> decoders = new HashMap<>();
  private final List<Doubt> doubts = new ArrayList<>();

  /** Revisions after which unusable changes continue. */
  private final NavigableSet<Long> continuations = new TreeSet<>();

  private ReplayedState state;
  private List<SavedLease> laterLeases = List.of();
  private Moment reached;
  private long highestRevision;
  private Optional<Unsettled> unsettled = Optional.empty();
  private Optional<Following> following = Optional.empty();
  private Optional<ChangesFile> file = Optional.empty();
  private boolean atBase = true;

  /** Parts were lost that may have changed the state without advancing the revision. */
  private boolean lost;

  private boolean partsAfterLoss;
  private int lookAhead;

  /** The log index of the last whole state; 0 if it is not known. */
  private long stateIndex;

  private Optional<LogPoint> point;
  private boolean conflict;
  private long compactedRevision;

  /**
   * Revisions whose keys are known, but not their leases, users, roles or alarms.
   *
   * @param after the last exact state before them
   * @param last the last of them, and the time at which it was saved
   * @param what is unknown
   * @param tolerated only leases are unknown, and the writer never recorded their changes
   * @param afterLoss whether missing or corrupt parts are the cause
   */
  record Doubt(Moment after, Moment last, String what, boolean tolerated, boolean afterLoss) {
    boolean covers(long revision) {
      return revision > after.revision() && revision <= last.revision();
    }
  }

  /** The first part after the time limit. */
  record Following(Moment moment, boolean changesAnything) {}

  /** Revisions without a record of state changes. The next whole state decides about them. */
  private static final class Unsettled {
    final Moment after;
    boolean writerRecordsChanges;
    boolean namesUnknownLease;

    Unsettled(Moment after) {
      this.after = after;
    }
  }

  private Replay(SavedStream stream, OpenBackup backup, Moment limit, long lastIndex)
      throws IOException {
    this.stream = stream;
    this.base = Moment.of(backup.file());
    this.limit = limit;
    this.lastIndex = lastIndex;
    this.cursor = new ChangeCursor(base.revision());
    this.state = new ReplayedState(StateRecorder.encode(backup.store().state()));
    this.reached = base;
    this.point = Optional.of(backup.head()).filter(PartHead::hasPoint).map(PartHead::getPoint);
    this.baseIndex = backup.head().getPoint().getIndex();
    this.stateIndex = baseIndex;
    this.compactedRevision = backup.store().compactedRevision();
  }

  /**
   * Follows the changes until the limit's revision or time is passed, or no change fits.
   *
   * @param lastIndex of the log, which is a limit too
   */
  static Replay run(SavedStream stream, OpenBackup backup, Moment limit, long lastIndex)
      throws IOException {
    var replay = new Replay(stream, backup, limit, lastIndex);
    stream.forEachPart(backup.file().revision(), limit.revision(), replay);
    replay.finish();
    return replay;
  }

  @Override
  public boolean begin(ChangesFile next, boolean isAfterGap) {
    lost |= isAfterGap && (file.isEmpty() || !isBeforeBase());
    file = Optional.of(next);
    if (next.after() > cursor.complete()) {
      continuations.add(next.after());
      highestRevision = Math.max(highestRevision, next.after());
      return false;
    }
    return true;
  }

  @Override
  public void lost() {
    lost |= !isBeforeBase();
  }

  /** A growing file that began before the backup ends with it; the backup has its state. */
  private boolean isBeforeBase() {
    return atBase && stream.place().filesGrow() && file.orElseThrow().after() < base.revision();
  }

  @Override
  public void unreachable(PartHead head) {
    if (!isOlder(head)) {
      partsAfterLoss = true;
      continuations.add(head.getAfterRevision());
      highestRevision = Math.max(highestRevision, head.getRevision());
    }
  }

  /** The log orders the states of one revision. Parts of earlier releases have only a time. */
  private boolean isOlder(PartHead head) {
    if (head.getRevision() != cursor.complete()) {
      return head.getRevision() < cursor.complete();
    }
    long index = head.getPoint().getIndex();
    if (index > 0 && (index < stateIndex || (baseIndex > 0 && index > baseIndex))) {
      return index < stateIndex;
    }
    return Moment.BY_REVISION.compare(Moment.of(head), base) < 0;
  }

  /** Copies of one disk that start at the same moment can both continue a stream. */
  private boolean isOfOtherLog(PartHead head) {
    if (head.hasPoint() && head.getRevision() >= base.revision()) {
      conflict = point.filter(known -> StoreTimeline.conflict(known, head.getPoint())).isPresent();
      point =
          point
              .filter(known -> known.getIndex() > head.getPoint().getIndex())
              .or(() -> Optional.of(head.getPoint()));
    }
    return conflict;
  }

  @Override
  public boolean part(Part part) throws IOException {
    var head = part.head();
    var content =
        decoders
            .computeIfAbsent(file.orElseThrow().writer(), unused -> new StateDecoder())
            .expand(part.content());
    conflict = stream.isContradicted(file.orElseThrow(), part) && !isOlder(head);
    if (conflict || isOfOtherLog(head)) {
      return false;
    }
    if (isOlder(head)) {
      lost &= !atBase;
      var unused = cursor.accept(part); // it may begin the next revision
      return true;
    }
    long before = cursor.complete();
    var changes = cursor.accept(part);
    if (changes.isEmpty()) {
      lost = true;
      continuations.add(Math.max(head.getAfterRevision(), before + 1));
      unreachable(head);
      return true;
    }
    if (head.getBeforeEpochSeconds() > limit.beforeEpochSeconds()
        || head.getPoint().getIndex() > lastIndex) {
      boolean changesAnything = !changes.get().isEmpty() || changesState(content);
      following = Optional.of(new Following(Moment.of(head), changesAnything));
      return false;
    }
    atBase = false;
    if (head.getRevision() <= limit.revision()) {
      compactedRevision = Math.max(compactedRevision, head.getCompactRevision());
    }
    if (head.getRevision() > before) {
      advance(part, changes.get());
    }
    if (content.hasState()) {
      settle(content.getState(), Moment.of(head));
      stateIndex = head.getPoint().getIndex();
    } else if (content.hasStateDelta()) {
      // A part that advances the revision also lists its changes one by one.
      lost |= head.getRevision() == before;
    } else if (!lost && isUnchangedByOmission() && content.getSerializedSize() < SPLIT_BYTES) {
      decide(List.of(), head.getRevision() + 1, head.getBeforeEpochSeconds());
    }
    partsAfterLoss = lost;
    if (!lost || head.getRevision() > before) {
      reached = Moment.of(head);
    }
    return reached.revision() <= limit.revision()
        || unsettled.isPresent()
        || (laterLeases.isEmpty() && lookAhead-- > 0);
  }

  private boolean changesState(PartContent content) {
    return content.hasStateDelta()
        || (content.hasState()
            && !state.differences(new ReplayedState(content.getState())).isEmpty());
  }

  private void advance(Part part, List<SavedChange> changes) throws IOException {
    var content = part.content();
    var record = content.getStateChanges();
    long from = content.hasStateChanges() ? record.getFromRevision() : Long.MAX_VALUE;
    if (from > reached.revision()) {
      var open = unsettled.orElseGet(() -> new Unsettled(reached));
      unsettled = Optional.of(open);
      open.writerRecordsChanges |= content.hasStateChanges();
      for (SavedChange change : changes) {
        long lease = KeyValue.parseFrom(change.getKeyValue()).getLease();
        open.namesUnknownLease |= change.getMain() < from && lease != 0 && !state.hasLease(lease);
      }
    }
    if (record.hasStart()) {
      settle(record.getStart(), new Moment(from, part.head().getBeforeEpochSeconds()));
    }
    if (unsettled.isEmpty()) {
      record.getChangesList().stream()
          .filter(change -> change.getRevision() <= limit.revision())
          .forEach(state::apply);
      lost = false;
    }
  }

  /** A writer that records no state changes omits the state if it has not changed. */
  private boolean isUnchangedByOmission() {
    return unsettled.filter(open -> !open.writerRecordsChanges).isPresent();
  }

  private void settle(SavedState saved, Moment at) {
    var next = new ReplayedState(saved);
    decide(state.differences(next), at.revision(), at.beforeEpochSeconds());
    if (at.revision() <= limit.revision()) {
      state = next;
    } else if (laterLeases.isEmpty()) {
      laterLeases = saved.getLeasesList();
    }
    lost = false;
  }

  /** Unsettled revisions count as exact if the state is the same before and after them. */
  private void decide(List<String> differences, long nextRevision, long epochSeconds) {
    if (unsettled.isEmpty()) {
      return;
    }
    var open = unsettled.get();
    unsettled = Optional.empty();
    lookAhead = open.namesUnknownLease ? LOOK_AHEAD : lookAhead;
    var onlyLeases = List.of(ReplayedState.LEASES);
    var unknown = differences.isEmpty() && open.namesUnknownLease ? onlyLeases : differences;
    if (!unknown.isEmpty() && nextRevision > open.after.revision() + 1) {
      doubts.add(
          new Doubt(
              open.after,
              new Moment(nextRevision - 1, epochSeconds),
              String.join(" and ", unknown),
              unknown.equals(onlyLeases) && !open.writerRecordsChanges && !lost,
              lost));
    }
  }

  private void finish() {
    decide(
        !lost && isUnchangedByOmission() ? List.of() : List.of("users, roles, leases and alarms"),
        reached.revision() + 1,
        reached.beforeEpochSeconds());
  }

  /** The last state up to which all keys are there. It may be past the limit's revision. */
  Moment reached() {
    return reached;
  }

  /** The state at the limit, or at {@link #reached} if that comes first. */
  SavedState state() {
    return state.saved();
  }

  /** As of the last part within the limit. */
  long compactedRevision() {
    return compactedRevision;
  }

  /** Whether the stream has parts of two different logs. */
  boolean hasConflict() {
    return conflict;
  }

  /** The leases of the first whole state after the limit. */
  List<SavedLease> laterLeases() {
    return laterLeases;
  }

  List<Doubt> doubts() {
    return doubts;
  }

  Optional<Following> following() {
    return following;
  }

  /** Whether parts are missing after {@link #reached}. */
  boolean hasLoss() {
    return lost;
  }

  /** Whether parts exist that could not be used because earlier ones are missing. */
  boolean stopsShort() {
    return conflict || (lost && partsAfterLoss) || highestRevision > reached.revision();
  }

  /** The last revision of the gap after {@link #reached}, if anything is known to follow it. */
  Optional<Long> gapEnd() {
    return Optional.ofNullable(continuations.higher(reached.revision()));
  }
}
