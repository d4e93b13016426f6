package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
import dev.keelson.api.backup.TimeRange;
import dev.keelson.server.backup.PartReader.Part;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the state at a time in a timeline whose clock was set back. Its times are not in order, so
 * this reads every part in the order of the log. It needs no key.
 */
final class TimeSearch implements SavedStream.PartConsumer {
  /** Parts of earlier releases have no index, so each time counts as another state. */
  private static final Comparator<PartHead> STATES =
      Comparator.comparingLong(PartHead::getRevision)
          .thenComparingLong(
              head -> head.hasPoint() ? head.getPoint().getIndex() : head.getBeforeEpochSeconds());

  /** Keeps one jump into the far future from blocking restores by time until that date. */
  private static final long MAX_HIDDEN_STEP_SECONDS = 86_400;

  private final long second;
  private final Map<PartHead, Found> found = new TreeMap<>(STATES);
  private SavedStream stream;

  /** Empty if parts are missing before the next one. */
  private Optional<PartHead> previous = Optional.empty();

  /** The time of the last part that was read, or of the start of the timeline; 0 if unknown. */
  private long knownTime;

  private TimeRange knownRepeats = TimeRange.getDefaultInstance();
  private boolean isInGap;

  /** The last part that was saved by that time. */
  record Found(SavedStream stream, PartHead head) {}

  /**
   * The occurrences of a time.
   *
   * @param saved one state for each time that the clock passed it while changes were being saved
   * @param isInGap whether the clock may also have passed it where files are missing
   */
  record Result(List<Found> saved, boolean isInGap) {}

  private TimeSearch(Timeline timeline, long second) {
    this.second = second;
    this.stream = timeline.streams().getFirst();
    this.knownTime = timeline.info().getBeginEpochSeconds();
  }

  static Result run(Timeline timeline, long second) throws IOException {
    var search = new TimeSearch(timeline, second);
    for (SavedStream stream : timeline.streams()) {
      search.stream = stream;
      search.lost();
      int index = 0;
      var plan = stream.planFrom(0);
      for (ChangesFile file : plan.files()) {
        stream.readAhead(plan.files(), index++, Long.MAX_VALUE);
        if (plan.afterGap().contains(file)) {
          search.lost();
        }
        new ChangesScan(stream.place(), file, unused -> {}).check(search);
      }
    }
    return new Result(List.copyOf(search.found.values()), search.isInGap);
  }

  @Override
  public boolean part(Part part) {
    var head = part.head();
    if (previous.filter(last -> isOlder(head, last)).isPresent()) {
      return true; // repeated by another writer
    }
    long time = head.getBeforeEpochSeconds();
    isInGap |= previous.isEmpty() && knownTime > 0 && isInGapBefore(head);
    knownRepeats = head.getRepeatedTimes();
    knownTime = time;
    previous.ifPresent(
        last -> {
          long lastTime = last.getBeforeEpochSeconds();
          boolean passes =
              lastTime < second
                  && second < time
                  && time - lastTime <= RestoreSearch.LONGEST_SILENCE_SECONDS;
          if (passes) {
            add(last);
          } else if (lastTime == second && time == second) {
            found.remove(last);
          }
        });
    if (time == second) {
      add(head);
    }
    previous = Optional.of(head);
    return true;
  }

  /** If the repeated times have grown, the clock was set back within the gap. */
  private boolean isInGapBefore(PartHead head) {
    long after = knownTime;
    long before = head.getBeforeEpochSeconds();
    long first = head.getRepeatedTimes().getFirstEpochSeconds();
    long last = head.getRepeatedTimes().getLastEpochSeconds();
    if (first != knownRepeats.getFirstEpochSeconds() && first > 0 && first < before) {
      after = Math.min(after, first - 1);
    }
    if (last > Math.max(knownTime, knownRepeats.getLastEpochSeconds())
        && last - before <= MAX_HIDDEN_STEP_SECONDS) {
      before = Math.max(before, last + 1);
    }
    return after < second && second < before;
  }

  private static boolean isOlder(PartHead head, PartHead last) {
    return (head.hasPoint() && last.hasPoint())
        ? STATES.compare(head, last) < 0
        : head.getRevision() < last.getRevision();
  }

  private void add(PartHead head) {
    found.put(head, new Found(stream, head));
  }

  @Override
  public void lost() {
    previous = Optional.empty();
  }
}
