package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.ctl.print.Listing;
import io.grpc.StatusRuntimeException;

/** Copies the keys with a prefix at one revision, and all changes after it. */
final class Mirror {
  private static final int KEYS_OF_A_PAGE = 1_000;

  private final Session source;
  private final KeySpan keys;
  private final MirrorTarget target;

  Mirror(Session source, ByteString prefix, MirrorTarget target) {
    this.source = source;
    this.keys = KeySpan.prefixOrAll(prefix);
    this.target = target;
  }

  /**
   * Returns when the server cancels the watch.
   *
   * @param start the first revision whose changes are copied; 0 for all keys
   */
  void run(long start) throws CtlException, InterruptedException {
    long next = start > 0 ? start : copyAll() + 1;
    var wanted =
        WatchCreateRequest.newBuilder()
            .setKey(keys.key())
            .setRangeEnd(keys.end())
            .setStartRevision(next)
            .build();
    new Changes(source, wanted).deliverTo(this::take);
  }

  /** Copies the keys of one revision, which it returns. */
  private long copyAll() throws CtlException, InterruptedException {
    var reconnects = new Reconnects(source);
    ByteString from = keys.key();
    long revision = 0;
    while (true) {
      var page =
          RangeRequest.newBuilder()
              .setKey(from)
              .setRangeEnd(keys.end())
              .setLimit(KEYS_OF_A_PAGE)
              .setRevision(revision)
              .build();
      var method = source.incremental(KVGrpc.getRangeMethod());
      var found = ResponseReader.range(source.read(method, page));
      try {
        revision = revision == 0 ? found.fields().getHeader().getRevision() : revision;
        while (found.hasNext()) {
          KeyValue kv = found.next();
          target.put(kv);
          from = kv.getKey().concat(KeySpan.ZERO);
          reconnects.succeeded();
        }
        target.commit();
        if (!found.fields().getMore()) {
          return revision;
        }
      } catch (StatusRuntimeException e) {
        reconnects.after(e.getStatus()); // the next page starts after the last key that arrived
      }
    }
  }

  /** What changed at one revision changes together there, too, as far as a transaction holds. */
  private void take(Listing<WatchResponse, Event> response)
      throws CtlException, InterruptedException {
    if (response.fields().getCanceled()) {
      String reason = Changes.reason(response.fields());
      throw CtlException.failed(reason + Failures.remedy(source.call().program(), reason));
    }
    long revision = 0;
    while (response.hasNext()) {
      Event event = response.next();
      KeyValue kv = event.getKv();
      if (kv.getModRevision() != revision) {
        target.commit();
      }
      revision = kv.getModRevision();
      if (event.getType() == Event.EventType.DELETE) {
        target.delete(kv.getKey());
      } else {
        target.put(kv);
      }
    }
    target.commit();
  }
}
