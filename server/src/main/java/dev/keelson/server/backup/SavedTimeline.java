package dev.keelson.server.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A timeline in a backup location.
 *
 * @param parent empty if it has none in the location
 * @param clusterId 0 if only earlier releases have written it
 * @param folder in which it begins; empty for the location itself
 * @param description one line for the operator
 * @param unidentified whether it has no readable change file, so that its cluster is unknown
 */
public record SavedTimeline(
    String id,
    Optional<String> parent,
    long clusterId,
    String folder,
    String description,
    boolean unidentified) {

  /** Lists the timelines of a location. It needs no key. */
  public static List<SavedTimeline> list(BackupPlace place) throws IOException {
    var timelines = Timelines.read(place, unused -> {}, unused -> true);
    var summaries = new ArrayList<SavedTimeline>();
    for (Timeline timeline : timelines.all()) {
      summaries.add(timelines.summaryOf(timeline));
    }
    return summaries;
  }
}
