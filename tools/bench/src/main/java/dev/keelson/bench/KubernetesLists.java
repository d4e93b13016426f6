package dev.keelson.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * What API servers read when they start: every type in pages, all of one revision. Each client
 * reads a page of whatever list is next.
 */
final class KubernetesLists implements Workload {
  private static final int PAGE = 10_000;

  /**
   * @param revision of the first page; 0 before it
   */
  private record Page(int watcher, ByteString from, ByteString end, long revision) {
    RangeRequest request() {
      return RangeRequest.newBuilder()
          .setKey(from)
          .setRangeEnd(end)
          .setRevision(revision)
          .setLimit(PAGE)
          .build();
    }
  }

  private final ArrayDeque<Page> waiting = new ArrayDeque<>();
  private final Map<Integer, Page> reading = new HashMap<>();
  private final long[] revisions;

  /**
   * The lists of every {@code lanes}-th watcher.
   *
   * @param revisions gets the revision of each watcher's list
   */
  KubernetesLists(long[] revisions, int lane, int lanes) {
    this.revisions = revisions;
    for (int watcher = lane; watcher < revisions.length; watcher += lanes) {
      var prefix = KubernetesObjects.PREFIXES.get(watcher % KubernetesObjects.PREFIXES.size());
      waiting.add(new Page(watcher, prefix, KubernetesObjects.endOf(prefix), 0));
    }
  }

  /** Nothing may be sent now; an answer may bring the next page. */
  @Override
  public boolean exhausted() {
    return waiting.isEmpty();
  }

  @Override
  public Request next(int client) {
    var page = waiting.remove();
    reading.put(client, page);
    return new Request(Call.RANGE, page.request());
  }

  @Override
  public Outcome judge(int client, Message response) {
    var page = reading.remove(client);
    if (page == null || !(response instanceof RangeResponse range)) {
      throw new IllegalStateException("unexpected response to a list: " + response.getClass());
    }
    long revision = page.revision() > 0 ? page.revision() : range.getHeader().getRevision();
    if (range.getKvsCount() > 0 && range.getKvsCount() < range.getCount()) {
      var last = range.getKvs(range.getKvsCount() - 1).getKey();
      var next = last.concat(ByteString.copyFrom(new byte[1]));
      waiting.add(new Page(page.watcher(), next, page.end(), revision));
    } else {
      revisions[page.watcher()] = revision;
    }
    return Outcome.DONE;
  }
}
