package dev.keelson.cli.migrate;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.HashKVRequest;
import dev.keelson.api.etcdserverpb.HashKVResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.RangePages;

/** Compares what two clusters hold at a revision. */
final class Comparison {
  private final Cluster source;
  private final Cluster target;
  private final long revision;

  Comparison(Cluster source, Cluster target, long revision) {
    this.source = source;
    this.target = target;
    this.revision = revision;
  }

  /** Compares all, and returns the number of keys. */
  long run() throws InterruptedException, MigrationException {
    if (haveSameHash()) {
      return Calls.count(source, revision);
    }
    var pages = new RangePages(KeySpan.prefixOrAll(ByteString.EMPTY));
    long count = 0;
    while (pages.hasNext()) {
      count += compare(pages);
    }
    return count;
  }

  /** etcd's versions hash in different ways, so that another hash says nothing. */
  private boolean haveSameHash() throws InterruptedException {
    var request = HashKVRequest.newBuilder().setRevision(revision).build();
    var one = source.read(MaintenanceGrpc.getHashKVMethod(), request);
    var other = target.read(MaintenanceGrpc.getHashKVMethod(), request);
    try {
      HashKVResponse first = Calls.await(one);
      HashKVResponse second = Calls.await(other);
      return first.getHash() == second.getHash()
          && first.getCompactRevision() == second.getCompactRevision();
    } catch (CallFailedException e) {
      return false; // a member that lags behind, or an old one
    }
  }

  /** Compares the next page, and returns the number of its keys. */
  int compare(RangePages pages) throws InterruptedException, MigrationException {
    var expected = source.read(KVGrpc.getRangeMethod(), pages.next(revision));
    RangeResponse found = Calls.await(target.read(KVGrpc.getRangeMethod(), pages.next(revision)));
    requireEqual(Calls.await(expected), found);
    return pages.take(found).size();
  }

  private void requireEqual(RangeResponse expected, RangeResponse found) throws MigrationException {
    if (expected.getKvsList().equals(found.getKvsList())) {
      if (expected.getMore() != found.getMore()) {
        throw new MigrationException(
            ("the new cluster is not a copy of the old cluster: at revision %d they have different"
                    + " numbers of keys. Restore its members from a new snapshot")
                .formatted(revision));
      }
      return;
    }
    int same = 0;
    int both = Math.min(expected.getKvsCount(), found.getKvsCount());
    while (same < both && expected.getKvs(same).equals(found.getKvs(same))) {
      same++;
    }
    var first = (same < expected.getKvsCount() ? expected : found).getKvs(same);
    throw new MigrationException(
        "the new cluster is not a copy of the old cluster: at revision "
            + revision
            + " they differ in the key \""
            + first.getKey().toStringUtf8()
            + "\". Restore its members from a new snapshot");
  }
}
