package dev.keelson.cli.undo;

import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.KeySpan;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The past of the keys: from the cluster, and from the backups where the cluster has compacted it.
 * Consumers may receive a version twice.
 */
final class History {
  private final LiveStore store;
  private final BackupReader backups;

  /** Revisions that are neither in the cluster nor in the backups. */
  record Gap(long first, long last) {
    String text() {
      return first == last ? "revision " + first : "revisions " + first + " to " + last;
    }
  }

  History(LiveStore store, BackupReader backups) {
    this.store = store;
    this.backups = backups;
  }

  /** Delivers the version of each key at a revision, perhaps after earlier versions. */
  void state(Scope scope, long revision, Consumer<Version> consumer) throws CtlException {
    for (KeySpan span : scope.read()) {
      if (!store.range(span, revision, within(scope, consumer))) {
        long compactRevision = store.watch(span, 0, revision, _ -> {}).compactRevision();
        long reached = backups.read(compactRevision, 0, revision, within(scope, consumer));
        if (reached < revision) {
          throw backups.lacking(new Gap(reached + 1, revision));
        }
        return;
      }
    }
  }

  /** Delivers the changes after one revision and up to another, or fails at a gap. */
  void allChanges(Scope scope, long after, long last, Consumer<Version> consumer)
      throws CtlException {
    var _ = changes(scope, after, last, consumer, true);
  }

  /** Delivers those of the changes that can still be read, and returns the first gap. */
  Optional<Gap> knownChanges(Scope scope, long after, long last, Consumer<Version> consumer)
      throws CtlException {
    return changes(scope, after, last, consumer, false);
  }

  private Optional<Gap> changes(
      Scope scope, long after, long last, Consumer<Version> consumer, boolean required)
      throws CtlException {
    Optional<Gap> gap = Optional.empty();
    for (KeySpan span : scope.watched()) {
      Consumer<Version> wanted = within(Scope.of(span), within(scope, consumer));
      long complete = after;
      while (complete < last) {
        var watched = store.watch(span, complete, last, wanted);
        complete = watched.complete();
        if (complete < last) {
          // A compaction keeps the changes of its own revision.
          long end = Math.clamp(watched.compactRevision() - 1, complete + 1, last);
          long reached =
              required
                  ? backups.read(watched.compactRevision(), complete, end, wanted)
                  : backups.readIfPossible(watched.compactRevision(), complete, end, wanted);
          if (reached < end && gap.isEmpty()) {
            gap = Optional.of(new Gap(Math.max(reached, complete) + 1, end));
          }
          if (required && gap.isPresent()) {
            throw backups.lacking(gap.get());
          }
          complete = end;
        }
      }
    }
    return gap;
  }

  private static Consumer<Version> within(Scope scope, Consumer<Version> consumer) {
    return version -> {
      if (scope.contains(version.key())) {
        consumer.accept(version);
      }
    };
  }
}
