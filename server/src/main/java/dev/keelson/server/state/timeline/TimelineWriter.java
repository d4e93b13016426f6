package dev.keelson.server.state.timeline;

import com.google.common.hash.Hashing;
import dev.keelson.api.timeline.LogPoint;
import dev.keelson.api.timeline.RestoredState;
import dev.keelson.api.timeline.TimelineInfo;
import dev.keelson.api.timeline.TimelineRecord;
import dev.keelson.api.timeline.TimelineRecordOrBuilder;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.MvccStore;
import java.util.Optional;

/**
 * Records the timeline of one store, and a token for each term of its log. Both follow from the log
 * alone, so the members agree on them without a command of their own, which an earlier release
 * could not apply. Confined to the apply thread.
 */
public final class TimelineWriter {
  private static final int MAX_TERMS = 256;

  private final MvccStore store;
  private final TimelineRecord.Builder recorded;
  private LogPosition previous;

  /** Nothing more is recorded during this term. */
  private long settledTerm = -1;

  /** Continues the record of a store that has no open batch. */
  public TimelineWriter(MvccStore store) {
    this.store = store;
    this.recorded = StoreTimeline.read(store.notes()).toBuilder();
    this.previous = store.applied();
  }

  /** Starts the timeline of an imported store, whose log begins after this position. */
  public static void imported(
      MvccStore store, LogPosition base, TimelineInfo origin, Optional<RestoredState> restored) {
    var first = TimelineRecord.newBuilder().setOrigin(origin);
    first.getOpenTermBuilder().setTerm(base.term()).setIndex(base.index());
    restored.ifPresent(first::setRestored);
    write(store, first);
  }

  /** Whether this is the writer of that store, which a snapshot may have replaced. */
  @SuppressWarnings("ReferenceEquality")
  public boolean writesTo(MvccStore other) {
    return store == other;
  }

  /** Empty until the timeline has an ID. */
  public String id() {
    return recorded.getOriginOrBuilder().getId();
  }

  /** Whether the record has missed nothing in the term of the applied position. */
  static boolean isCurrent(TimelineRecordOrBuilder recorded, LogPosition applied) {
    if (recorded.hasOpenTerm()) {
      var open = recorded.getOpenTerm();
      return open.getTerm() == applied.term() && open.getIndex() == applied.index();
    }
    int terms = recorded.getTermsCount();
    return terms > 0 && recorded.getTerms(terms - 1).getTerm() == applied.term();
  }

  /**
   * Notes the next entry of the log.
   *
   * @param requestId of its command; 0 if it has none
   */
  public void applied(LogPosition entry, long requestId) {
    if (entry.term() != settledTerm) {
      advance(entry, requestId);
      write(store, recorded);
    }
    previous = entry;
  }

  private void advance(LogPosition entry, long requestId) {
    boolean beginsTerm = entry.term() != previous.term();
    if (previous.index() == 0) {
      recorded.getOriginBuilder().setCause(TimelineInfo.Cause.BOOTSTRAP);
    } else if (!isCurrent(recorded, previous)) {
      recorded.clearOpenTerm().setCompleteFromTerm(previous.term() + 1);
      if (recorded.getOrigin().getId().isEmpty()) {
        recorded.clearOrigin();
      }
    } else if (beginsTerm && !recorded.hasOpenTerm()) {
      recorded.getTermsBuilder(recorded.getTermsCount() - 1).setIndex(previous.index());
    }
    if (beginsTerm) {
      recorded.setOpenTerm(
          LogPoint.newBuilder().setTerm(entry.term()).setFirstIndex(entry.index()));
    }
    if (recorded.hasOpenTerm()) {
      recorded.getOpenTermBuilder().setIndex(entry.index());
      if (requestId == 0) {
        return;
      }
      addTerm(
          Hashing.murmur3_128()
              .newHasher()
              .putLong(requestId)
              .putLong(entry.term())
              .hash()
              .asLong());
    }
    settledTerm = entry.term();
  }

  private void addTerm(long token) {
    recorded.addTerms(recorded.getOpenTerm().toBuilder().setToken(token)).clearOpenTerm();
    if (recorded.getTermsCount() > MAX_TERMS) {
      long dropped = recorded.getTerms(0).getTerm();
      recorded.removeTerms(0);
      recorded.setCompleteFromTerm(Math.max(recorded.getCompleteFromTerm(), dropped + 1));
    }
    if (recorded.hasOrigin() && recorded.getOrigin().getId().isEmpty()) {
      recorded.getOriginBuilder().setId(StoreTimeline.idOf(token));
    }
  }

  /**
   * Starts a timeline at the entry that was applied last, which is a forced recovery. That counts
   * entries as committed that the parent may have discarded, so only its backups show the fork.
   */
  public void recovered() {
    String former = recorded.getOrigin().getId();
    // A timeline that has no command yet is still new.
    if (!recorded.hasOrigin() || !former.isEmpty()) {
      recorded.setOrigin(
          TimelineInfo.newBuilder().setCause(TimelineInfo.Cause.RECOVERY).setParent(former));
    }
    write(store, recorded.setOriginIndex(previous.index()));
  }

  private static void write(MvccStore store, TimelineRecord.Builder recorded) {
    store.putNote(StoreTimeline.NOTE, Bytes.wrap(recorded.build().toByteArray()));
  }
}
