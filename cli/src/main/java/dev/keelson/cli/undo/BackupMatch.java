package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.CompactedException;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.server.backup.SavedRevisions;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * How far backups hold the history of the running cluster. Only root learns the timeline of the
 * cluster, and earlier releases recorded none, so saved writes are compared with the cluster's
 * keys. Two histories that agree at a revision agree at all earlier ones.
 *
 * @param confirmed the last revision at which both agree; 0 if none is known
 * @param differs whether the backups have a write that the cluster does not have
 */
record BackupMatch(long confirmed, boolean differs) {
  private static final int SAMPLES = 12;

  /** A saved put, with a checksum in place of its value. */
  private record Sample(Version version, long checksum) {
    static Sample of(KeyValue kv) {
      var checksum = new CRC32C();
      checksum.update(kv.getValue().asReadOnlyByteBuffer());
      return new Sample(new Version(kv).withoutValue(), checksum.getValue());
    }
  }

  /**
   * Compares the first saved writes from a revision on, and the last ones.
   *
   * @param clusterRevision was read after the backups were listed
   * @param readable the keys that are worth asking for
   */
  static BackupMatch of(
      SavedRevisions.Candidate candidate,
      SavedRevisions saved,
      long revision,
      long clusterRevision,
      Predicate<ByteString> readable,
      LiveStore store)
      throws IOException, CtlException {
    var samples = new ArrayList<Sample>();
    var last = new ArrayDeque<Sample>();
    Predicate<StoredChange> usable =
        change -> !change.delete() && readable.test(change.keyValue().getKey());
    long _ =
        saved.read(
            revision - 1,
            candidate.lastRevision(),
            change -> {
              if (samples.size() < SAMPLES && usable.test(change)) {
                samples.add(Sample.of(change.keyValue()));
              }
            },
            () -> samples.size() == SAMPLES);
    candidate.lastChanges(change -> keepLast(last, change, usable));
    samples.addAll(last);
    samples.removeIf(sample -> sample.version().revision() > clusterRevision);
    samples.sort(Comparator.comparingLong(sample -> sample.version().revision()));
    var match = compare(samples.stream().distinct().toList(), store);
    return new BackupMatch(
        match.confirmed, match.differs || candidate.lastRevision() > clusterRevision);
  }

  private static void keepLast(
      ArrayDeque<Sample> last, StoredChange change, Predicate<StoredChange> usable) {
    if (usable.test(change)) {
      last.addLast(Sample.of(change.keyValue()));
      if (last.size() > SAMPLES) {
        last.removeFirst();
      }
    }
  }

  private static BackupMatch compare(List<Sample> samples, LiveStore store) throws CtlException {
    long confirmed = 0;
    for (Sample sample : samples) {
      Version saved = sample.version();
      Version live;
      try {
        try {
          live = store.get(saved.key(), saved.revision());
        } catch (CompactedException e) {
          live = store.get(saved.key(), 0);
        }
      } catch (AccessDeniedException e) {
        continue;
      }
      if (Sample.of(live.kv()).equals(sample)) {
        confirmed = saved.revision();
      } else if (contradicts(live, saved)) {
        return new BackupMatch(confirmed, true);
      }
    }
    return new BackupMatch(confirmed, false);
  }

  /** Whether the live key cannot have followed from the saved one. A delete may have come later. */
  private static boolean contradicts(Version live, Version saved) {
    if (!live.exists() || live.kv().getCreateRevision() > saved.revision()) {
      return false;
    }
    return live.revision() < saved.revision()
        || live.kv().getCreateRevision() != saved.kv().getCreateRevision()
        || live.kv().getVersion() <= saved.kv().getVersion();
  }
}
