package dev.keelson.cli.migrate;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import java.util.Comparator;
import java.util.List;

/**
 * Repeats a revision with a request that is no larger than the one that made it: what was deleted
 * with a range, or with a lease, is deleted so again.
 */
final class LargeRevision {
  private final Cluster target;
  private final LeaseCare leases;
  private final Revision revision;

  LargeRevision(Cluster target, LeaseCare leases, Revision revision) {
    this.target = target;
    this.leases = leases;
    this.revision = revision;
  }

  /** Returns the revision that it got. */
  long repeat() throws InterruptedException {
    return header().getRevision();
  }

  private ResponseHeader header() throws InterruptedException {
    var events = revision.events();
    if (revision.deletesOnly() && !Repetition.isFlat(revision)) {
      if (isRange()) {
        var span = Repetition.span(revision);
        return Calls.await(target.change(KVGrpc.getDeleteRangeMethod(), span)).getHeader();
      }
      long lease = lease();
      if (lease != 0) {
        return leases.revoke(lease);
      }
    }
    if (events.size() == 1 && !Revision.isDelete(events.getFirst())) {
      var put = Repetition.put(events.getFirst().getKv());
      return Calls.await(target.change(KVGrpc.getPutMethod(), put)).getHeader();
    }
    if (!Repetition.fits(revision)) {
      throw new CallFailedException(false, "too many keys for one transaction");
    }
    var txn = Repetition.bare(revision);
    return Calls.await(target.change(KVGrpc.getTxnMethod(), txn)).getHeader();
  }

  /** Whether they were all the keys from the first to the last. */
  private boolean isRange() throws InterruptedException {
    var span = Repetition.span(revision);
    var request =
        RangeRequest.newBuilder()
            .setKey(span.getKey())
            .setRangeEnd(span.getRangeEnd())
            .setCountOnly(true)
            .build();
    return Calls.await(target.read(KVGrpc.getRangeMethod(), request)).getCount()
        == revision.events().size();
  }

  /** The lease that had exactly these keys; 0 if none did. */
  private long lease() throws InterruptedException {
    ByteString key = revision.events().getFirst().getKv().getKey();
    var request = RangeRequest.newBuilder().setKey(key).build();
    var found = Calls.await(target.read(KVGrpc.getRangeMethod(), request));
    long lease = found.getKvsCount() == 0 ? 0 : found.getKvs(0).getLease();
    if (lease == 0) {
      return 0;
    }
    List<ByteString> keys =
        revision.events().stream().map(event -> event.getKv().getKey()).sorted(order()).toList();
    return Calls.keys(target, lease).stream().sorted(order()).toList().equals(keys) ? lease : 0;
  }

  private static Comparator<ByteString> order() {
    return ByteString.unsignedLexicographicalComparator();
  }
}
