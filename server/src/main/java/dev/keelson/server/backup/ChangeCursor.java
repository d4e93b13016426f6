package dev.keelson.server.backup;

import dev.keelson.api.backup.SavedChange;
import dev.keelson.server.backup.PartReader.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The position in the changes after a backup. It accepts each change once and in order. */
final class ChangeCursor {
  private long complete;

  /** The last accepted change. One revision may span several parts. */
  private long main;

  private long sub = Long.MAX_VALUE;

  ChangeCursor(long revision) {
    this.complete = revision;
    this.main = revision;
  }

  /** All changes up to this revision were accepted. */
  long complete() {
    return complete;
  }

  /** Returns the part's new changes; empty, and without moving, if a change is missing. */
  Optional<List<SavedChange>> accept(Part part) {
    if (part.head().getAfterRevision() > complete) {
      return Optional.empty();
    }
    var accepted = new ArrayList<SavedChange>();
    long lastMain = main;
    long lastSub = sub;
    for (SavedChange change : part.content().getChangesList()) {
      boolean sameRevision = change.getMain() == lastMain;
      if (change.getMain() < lastMain || (sameRevision && change.getSub() <= lastSub)) {
        continue;
      }
      if (change.getMain() > lastMain + 1 || change.getSub() != (sameRevision ? lastSub + 1 : 0)) {
        return Optional.empty();
      }
      accepted.add(change);
      lastMain = change.getMain();
      lastSub = change.getSub();
    }
    if (lastMain < part.head().getRevision()) {
      return Optional.empty();
    }
    main = lastMain;
    sub = lastSub;
    complete = Math.max(complete, part.head().getRevision());
    return Optional.of(accepted);
  }
}
