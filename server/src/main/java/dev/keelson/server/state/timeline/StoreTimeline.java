package dev.keelson.server.state.timeline;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.timeline.LogPoint;
import dev.keelson.api.timeline.RestoredState;
import dev.keelson.api.timeline.TimelineInfo;
import dev.keelson.api.timeline.TimelineRecord;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoreContent;
import dev.keelson.storage.mvcc.StoredNotes;
import java.util.Optional;

/**
 * What a store has recorded about its timeline and its log, as of one view.
 *
 * @param stateHash of the whole state at the applied position
 */
public record StoreTimeline(TimelineRecord recorded, LogPosition applied, long stateHash) {
  static final String NOTE = "timeline";

  /** Whether a point is in the history of the store. */
  public enum Relation {
    INCLUDED,
    /** Not included, but the store may still apply it. */
    AHEAD,
    EXCLUDED,
    /** An earlier release applied that part of the log, or it is too old. */
    UNKNOWN
  }

  public static StoreTimeline of(StoreContent content) {
    return new StoreTimeline(read(content.notes()), content.applied(), content.contentHash());
  }

  /** Empty unless the cluster of this store was restored. */
  public static RestoredState restoredOf(MvccStore store) {
    return read(store.notes()).getRestored();
  }

  public static String timelineIdOf(MvccStore store) {
    return read(store.notes()).getOrigin().getId();
  }

  static TimelineRecord read(StoredNotes notes) {
    try {
      return TimelineRecord.parseFrom(notes.get(NOTE).map(Bytes::toArray).orElse(new byte[0]));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse the stored timeline", e);
    }
  }

  /** The ID is empty if it is not known. */
  public TimelineInfo origin() {
    return recorded.getOrigin();
  }

  /** Whether a timeline has begun, and waits for the command that gives it an ID. */
  public boolean awaitsId() {
    return recorded.hasOrigin() && origin().getId().isEmpty();
  }

  /** Whether the point is from before a forced recovery. */
  public boolean precedesOrigin(LogPoint point) {
    return point.getIndex() < recorded.getOriginIndex();
  }

  /** The point of the last applied entry that can have changed the data. */
  public Optional<LogPoint> point() {
    if (recorded.getTermsCount() == 0) {
      return Optional.empty();
    }
    var last = recorded.getTermsList().getLast();
    if (last.getTerm() == applied.term()) {
      return Optional.of(
          last.toBuilder().setIndex(applied.index()).setStateHash(stateHash).build());
    }
    return Optional.of(last).filter(point -> isComplete(point.getTerm()));
  }

  /** Whether all commands from this term on were recorded. */
  private boolean isComplete(long term) {
    return TimelineWriter.isCurrent(recorded, applied) && term >= recorded.getCompleteFromTerm();
  }

  public Relation relationOf(LogPoint point) {
    var own =
        recorded.getTermsList().stream().filter(t -> t.getTerm() == point.getTerm()).findAny();
    if (own.isPresent() && own.get().getToken() != point.getToken()) {
      return Relation.EXCLUDED;
    }
    if (point.getIndex() > applied.index() || point.getTerm() > applied.term()) {
      boolean canFollow = point.getIndex() > applied.index() && point.getTerm() >= applied.term();
      return canFollow ? Relation.AHEAD : Relation.EXCLUDED;
    }
    if (own.isPresent() && point.getTerm() == applied.term()) {
      boolean isComparable = point.getIndex() == applied.index() && point.getStateHash() != 0;
      return isComparable && point.getStateHash() != stateHash
          ? Relation.EXCLUDED
          : Relation.INCLUDED;
    }
    if (own.isPresent() && point.getIndex() <= own.get().getIndex()) {
      return Relation.INCLUDED;
    }
    return isComplete(point.getTerm()) ? Relation.EXCLUDED : Relation.UNKNOWN;
  }

  /** An ID for a fork after this index, which all members derive alike. */
  public Optional<String> idOfForkAfter(long index) {
    return recorded.getTermsList().stream()
        .filter(term -> term.getFirstIndex() > index)
        .findFirst()
        .map(term -> idOf(term.getToken()));
  }

  /** A token as a timeline ID. */
  public static String idOf(long token) {
    return "%016x".formatted(token);
  }

  /** Whether two points cannot be in one log. */
  public static boolean conflict(LogPoint one, LogPoint other) {
    if (one.getTerm() > other.getTerm()) {
      return conflict(other, one);
    }
    return one.getTerm() == other.getTerm()
        ? one.getToken() != other.getToken()
        : one.getIndex() >= other.getFirstIndex();
  }
}
