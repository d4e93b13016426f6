package dev.keelson.cli.migrate;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds revisions that the target made itself, by expiring leases while no migration renewed them.
 * They are its last ones and only delete keys. A comparison of keys does not find them in a large
 * store within its time limit, and the source's revisions of these numbers would be skipped.
 */
final class LastRevisions {
  /** How the operator continues; a revision cannot be undone. */
  static final String REMEDY =
      "Leases expire in the new cluster while migrate is not running, and clients can write"
          + " there, unless it is a standby. Unless clients"
          + " already use the new cluster, delete its data and the snapshot file, and run"
          + " the command again";

  private static final int MOST_COMPARED = 20;
  private static final int MOST_WAITS = 30;
  private static final Duration WAIT = Duration.ofSeconds(1);

  private LastRevisions() {}

  /** Compares the deletions that end at this revision, as far as both clusters still have them. */
  static void requireEqual(Cluster source, Cluster target, long last)
      throws InterruptedException, MigrationException {
    for (long number = last; number > Math.max(1, last - MOST_COMPARED); number--) {
      if (!Calls.hasRevision(source, number - 1) || !Calls.hasRevision(target, number - 1)) {
        return;
      }
      Revision found = read(target, number);
      if (!found.deletesOnly()) {
        return;
      }
      Revision expected = read(source, number);
      if (!expected.deletesOnly() || !keys(expected).equals(keys(found))) {
        throw new MigrationException(
            "the new cluster has diverged: its own revision %d deleted the key \"%s\". %s"
                .formatted(
                    number, found.events().getFirst().getKv().getKey().toStringUtf8(), REMEDY));
      }
    }
  }

  private static Revision read(Cluster cluster, long number)
      throws InterruptedException, MigrationException {
    try (var changes = cluster.changes(number)) {
      for (int wait = 0; wait < MOST_WAITS; wait++) {
        var revisions = changes.next(WAIT);
        if (!revisions.isEmpty()) {
          return revisions.getFirst();
        }
      }
    }
    throw new MigrationException(
        "cannot compare revision %d: a watch did not deliver it. Run the command again"
            .formatted(number));
  }

  private static Set<ByteString> keys(Revision revision) {
    return revision.events().stream()
        .map(event -> event.getKv().getKey())
        .collect(Collectors.toSet());
  }
}
