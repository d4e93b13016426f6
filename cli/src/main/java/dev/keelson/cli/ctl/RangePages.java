package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.mvccpb.KeyValue;
import java.util.List;

/** Splits a range into pages, which hold more keys the smaller the keys are. */
public final class RangePages {
  private static final int FIRST = 4;
  private static final int MOST_GROWTH = 4;
  private static final int MOST_KEYS = 2_000;
  private static final long BYTES = 2 << 20;

  private final ByteString end;
  private ByteString from;
  private long limit = FIRST;
  private boolean more = true;

  public RangePages(KeySpan span) {
    from = span.key();
    end = span.end();
  }

  public boolean hasNext() {
    return more;
  }

  /** The request for the next page at a revision, or with 0 at the latest. */
  public RangeRequest next(long revision) {
    return RangeRequest.newBuilder()
        .setKey(from)
        .setRangeEnd(end)
        .setRevision(revision)
        .setLimit(limit)
        .build();
  }

  /** After a failure, which a page of large values may have caused. */
  public void shrink() {
    limit = Math.max(1, limit / MOST_GROWTH);
  }

  /** Returns the keys of this page, and moves to the next one. */
  public List<KeyValue> take(RangeResponse page) {
    List<KeyValue> keys = page.getKvsList();
    more = page.getMore();
    if (more) {
      from = keys.getLast().getKey().concat(KeySpan.ZERO);
      long fitting = limit * BYTES / page.getSerializedSize();
      limit = Math.clamp(fitting, 1, Math.min(MOST_KEYS, limit * MOST_GROWTH));
    }
    return keys;
  }
}
