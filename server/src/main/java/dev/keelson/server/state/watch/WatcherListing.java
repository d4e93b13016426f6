package dev.keelson.server.state.watch;

import com.google.protobuf.ByteString;
import dev.keelson.api.console.WatcherState;
import dev.keelson.api.console.WatchersRequest;
import dev.keelson.api.console.WatchersResponse;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.watch.Watcher.State;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists the hub's watchers in slices, so that events keep flowing. Runs on the hub's thread. */
public final class WatcherListing {
  /** The order of a listing. */
  public static final Comparator<WatcherState> MOST_LAG_FIRST =
      Comparator.comparingLong(WatcherState::getLagRevisions)
          .reversed()
          .thenComparing(WatcherState::getKey, ByteString.unsignedLexicographicalComparator());

  private static final int SLICE = 1_000;

  /** Keeps the largest listing within the limit for a peer's response. */
  private static final int MAX_KEY_BYTES = 256;

  final CompletableFuture<WatchersResponse> result = new CompletableFuture<>();

  private final WatchersRequest request;
  private final Bytes key;
  private final PriorityQueue<WatcherState> kept = new PriorityQueue<>(MOST_LAG_FIRST.reversed());
  private @Nullable Iterator<WatchStream> streams;
  private Iterator<Watcher> watchers = Collections.emptyIterator();
  private long total;

  WatcherListing(WatchersRequest request) {
    this.request = request;
    this.key = Bytes.wrap(request.getKey().toByteArray());
  }

  /** Examines the next watchers; returns whether the listing is over. */
  boolean advance(HubState hub) {
    if (streams == null) {
      streams = hub.streams().iterator();
    }
    for (int i = 0; i < SLICE && !result.isDone(); i++) {
      if (watchers.hasNext()) {
        examine(watchers.next(), hub.processed());
      } else if (streams.hasNext()) {
        var stream = streams.next();
        if (request.getClient().isEmpty()
            || request.getClient().equals(stream.outlet.client().name())) {
          watchers = List.copyOf(stream.watchers.values()).iterator();
        }
      } else {
        result.complete(
            WatchersResponse.newBuilder()
                .addAllWatchers(kept.stream().sorted(MOST_LAG_FIRST).toList())
                .setTotal(total)
                .build());
      }
    }
    return result.isDone();
  }

  private void examine(Watcher watcher, long processed) {
    if (watcher.state == State.GONE || (!key.isEmpty() && !watcher.range().contains(key))) {
      return;
    }
    total++;
    long lag = watcher.state == State.LIVE ? 0 : Math.max(0, processed + 1 - watcher.next);
    var client = watcher.stream.outlet.client();
    var state =
        WatcherState.newBuilder()
            .setClient(client.name())
            .setAddress(client.address())
            .setLagRevisions(lag)
            .setSlow(!watcher.stream.blocked.isEmpty())
            .setCompacted(watcher.state == State.COMPACTED);
    switch (watcher.range()) {
      case KeyRange.Single(var single) -> state.setKey(shortened(single));
      case KeyRange.HalfOpen(var from, var to) ->
          state.setKey(shortened(from)).setRangeEnd(shortened(to));
      case KeyRange.From(var from) ->
          state.setKey(shortened(from)).setRangeEnd(ByteString.copyFrom(new byte[1]));
    }
    kept.add(state.build());
    if (kept.size() > request.getLimit()) {
      kept.remove();
    }
  }

  private static ByteString shortened(Bytes bytes) {
    return ByteString.copyFrom(
        bytes.backingArray(), bytes.backingOffset(), Math.min(bytes.length(), MAX_KEY_BYTES));
  }
}
