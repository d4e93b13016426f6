package dev.keelson.cli.migrate;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.mvccpb.KeyValue;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** All keys in pages that hold more keys the smaller they are. */
final class Pages {
  private static final int FIRST = 4;
  private static final int MOST_GROWTH = 4;
  private static final int MOST_KEYS = 2_000;
  private static final long BYTES = 2 << 20;

  private ByteString from = Calls.ZERO;
  private long limit = FIRST;
  private boolean more = true;

  boolean hasNext() {
    return more;
  }

  /** Asks for the next page at a revision, or with 0 at the latest. */
  CompletableFuture<RangeResponse> read(Cluster cluster, long revision) {
    var request =
        RangeRequest.newBuilder()
            .setKey(from)
            .setRangeEnd(Calls.ZERO)
            .setRevision(revision)
            .setLimit(limit)
            .build();
    return cluster.read(KVGrpc.getRangeMethod(), request);
  }

  /** After a failure, which a page of large values may have caused. */
  void shrink() {
    limit = Math.max(1, limit / MOST_GROWTH);
  }

  /** Goes on to the page after this one, whose keys it returns. */
  List<KeyValue> take(RangeResponse page) {
    List<KeyValue> keys = page.getKvsList();
    more = page.getMore();
    if (more) {
      from = keys.getLast().getKey().concat(Calls.ZERO);
      long fitting = limit * BYTES / page.getSerializedSize();
      limit = Math.clamp(fitting, 1, Math.min(MOST_KEYS, limit * MOST_GROWTH));
    }
    return keys;
  }
}
