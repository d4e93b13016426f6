package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The change files that a restore from one full backup reads (ADR 39). Restores, undo, retention,
 * the periodic check and the console all take them from here.
 *
 * @param files in the order in which they are read
 * @param unknown those that are included only because their heads cannot be read
 * @param afterGap those whose predecessor is missing; only their content shows whether that matters
 */
record RestorePlan(List<ChangesFile> files, Set<ChangesFile> unknown, Set<ChangesFile> afterGap) {
  /** The heads of change files. */
  interface Heads {
    /** Empty if the file does not begin with a part. */
    Optional<PartHead> first(ChangesFile file) throws IOException;

    /** The revision of its last part. */
    long lastRevision(ChangesFile file) throws IOException;

    default Optional<PartHead> firstIfReadable(ChangesFile file) {
      try {
        return first(file);
      } catch (IOException e) {
        return Optional.empty();
      }
    }
  }

  /**
   * Plans the restore from a backup of this revision. It needs all files that begin there or later,
   * and each writer's last earlier file if that reaches the revision: the file may hold later
   * leases and users, later changes, or the start of a transaction that is split over several.
   *
   * @param listing the change files of the backup's stream, in their order
   */
  static RestorePlan of(long revision, List<ChangesFile> listing, Heads heads) {
    var files = new ArrayDeque<>(listing.stream().filter(f -> f.after() >= revision).toList());
    var unknown = new HashSet<ChangesFile>();
    var settled = new HashSet<Long>();
    var earlier = listing.subList(0, listing.size() - files.size());
    // Only parts name the stream's timeline, so the plan includes one that begins by the revision.
    var next =
        files.stream()
            .takeWhile(file -> file.after() == revision && !earlier.isEmpty())
            .filter(file -> heads.firstIfReadable(file).isPresent())
            .findFirst();
    boolean hasPart = next.isPresent();
    for (var file : earlier.reversed()) {
      if (!settled.add(file.writer())) {
        continue;
      }
      // A writer's next file begins with the whole state, which replaces the end of this one.
      boolean isContinued = next.filter(other -> other.writer() == file.writer()).isPresent();
      try {
        var first = heads.first(file);
        if (first.isEmpty()) {
          settled.remove(file.writer());
          unknown.add(file);
        } else if (hasPart
            && first.get().getRevision() < revision
            && (isContinued || heads.lastRevision(file) < revision)) {
          continue;
        }
        hasPart |= first.isPresent();
      } catch (IOException e) {
        unknown.add(file);
      }
      files.addFirst(file);
    }
    var numbers = listing.stream().map(ChangesFile::number).collect(Collectors.toSet());
    var afterGap =
        files.stream()
            .filter(file -> !numbers.contains(file.number() - 1))
            .filter(f -> !f.equals(f.after() < revision ? files.getFirst() : listing.getFirst()))
            .collect(Collectors.toCollection(LinkedHashSet::new));
    return new RestorePlan(List.copyOf(files), unknown, afterGap);
  }
}
