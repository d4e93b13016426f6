package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the heads of change files once. Used by one thread. */
final class HeadCache implements RestorePlan.Heads {
  private final BackupPlace place;
  private final Map<ChangesFile, Optional<PartHead>> firstHeads = new HashMap<>();
  private final Map<ChangesFile, Long> lastRevisions = new HashMap<>();

  HeadCache(BackupPlace place) {
    this.place = place;
  }

  @Override
  public Optional<PartHead> first(ChangesFile file) throws IOException {
    if (!firstHeads.containsKey(file)) {
      firstHeads.put(file, PartReader.firstHead(place, file));
    }
    return firstHeads.getOrDefault(file, Optional.empty());
  }

  @Override
  public long lastRevision(ChangesFile file) throws IOException {
    Long revision = lastRevisions.get(file);
    if (revision == null) {
      var heads = PartReader.heads(place, file, 0);
      revision = heads.isEmpty() ? 0 : heads.getLast().head().getRevision();
      lastRevisions.put(file, revision);
    }
    return revision;
  }
}
