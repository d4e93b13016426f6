package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
import dev.keelson.server.backup.PartReader.Part;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the state at a time in a timeline whose clock was set back. Its times are not in order, so
 * this reads every part in the order of the log. It needs no key.
 */
final class TimeSearch implements SavedStream.PartConsumer {
  private final long second;
  private final Map<Long, Found> foundByIndex = new TreeMap<>();
  private final SavedStream stream;
  private Optional<PartHead> previous = Optional.empty();

  /** The last part that was saved by that time. */
  record Found(SavedStream stream, PartHead head) {}

  private TimeSearch(SavedStream stream, long second) {
    this.stream = stream;
    this.second = second;
  }

  /** One state for each time that the clock passed this second while changes were being saved. */
  static List<Found> run(Timeline timeline, long second) throws IOException {
    var found = new TreeMap<Long, Found>();
    for (SavedStream stream : timeline.streams()) {
      var search = new TimeSearch(stream, second);
      for (ChangesFile file : stream.changes()) {
        if (!stream.hasPredecessor(file)) {
          search.lost();
        }
        new ChangesScan(stream.place(), file, unused -> {}).check(search);
      }
      found.putAll(search.foundByIndex);
    }
    return List.copyOf(found.values());
  }

  @Override
  public boolean part(Part part) {
    var head = part.head();
    if (previous.isPresent() && head.getPoint().getIndex() < previous.get().getPoint().getIndex()) {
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
            foundByIndex.remove(last.getPoint().getIndex());
          }
        });
    if (time == second) {
      add(head);
    }
    previous = Optional.of(head);
    return true;
  }

  private void add(PartHead head) {
    foundByIndex.put(head.getPoint().getIndex(), new Found(stream, head));
  }

  @Override
  public void lost() {
    previous = Optional.empty();
  }
}
