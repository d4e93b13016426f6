package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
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

  private final long second;
  private final Map<PartHead, Found> found;
  private final SavedStream stream;
  private Optional<PartHead> previous = Optional.empty();

  /** The last part that was saved by that time. */
  record Found(SavedStream stream, PartHead head) {}

  private TimeSearch(SavedStream stream, long second, Map<PartHead, Found> found) {
    this.found = found;
    this.stream = stream;
    this.second = second;
  }

  /** One state for each time that the clock passed this second while changes were being saved. */
  static List<Found> run(Timeline timeline, long second) throws IOException {
    var found = new TreeMap<PartHead, Found>(STATES);
    for (SavedStream stream : timeline.streams()) {
      var search = new TimeSearch(stream, second, found);
      for (ChangesFile file : stream.changes()) {
        if (!stream.hasPredecessor(file)) {
          search.lost();
        }
        new ChangesScan(stream.place(), file, unused -> {}).check(search);
      }
    }
    return List.copyOf(found.values());
  }

  @Override
  public boolean part(Part part) {
    var head = part.head();
    if (previous.filter(last -> isOlder(head, last)).isPresent()) {
      return true; // repeated by another writer
    }
    long time = head.getBeforeEpochSeconds();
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
