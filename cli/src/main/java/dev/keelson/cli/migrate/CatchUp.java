package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.WatchCancelRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * All changes from a revision on, from one stream of watches. etcd tells a watch that is behind a
 * thousand revisions at a time, and reads all that it lacks for them. So several watches share what
 * is missing, a thousand revisions each, until one can follow. Used by one thread.
 */
public final class CatchUp {
  private static final int SHARE = 1_000;
  private static final int MOST_SHARES = 16;
  private static final long MOST_BYTES = 8 << 20;
  private static final long NO_END = Long.MAX_VALUE;

  private final Deque<Share> shares = new ArrayDeque<>();
  private Consumer<WatchRequest> requests = _ -> {};
  private long next;
  private long lastId;

  /** The revisions of one watch. */
  private static final class Share {
    private final long id;
    private final RevisionAssembly assembly = new RevisionAssembly();
    private final List<Revision> whole = new ArrayList<>();

    /** The first revision that is not its own. */
    private long end;

    private long bytes;
    private boolean complete;

    Share(long id, long end) {
      this.id = id;
      this.end = end;
    }
  }

  /**
   * @param from the first revision that is wanted
   */
  public CatchUp(long from) {
    this.next = from;
  }

  /** Begins, or goes on with a new stream. */
  public void start(Consumer<WatchRequest> stream) {
    shares.clear();
    requests = stream;
    open(next, NO_END);
  }

  /** The first revision that {@link #take} has not returned. */
  public long next() {
    return next;
  }

  private void open(long from, long end) {
    var share = new Share(++lastId, end);
    shares.add(share);
    requests.accept(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setWatchId(share.id)
                    .setKey(Calls.ZERO)
                    .setRangeEnd(Calls.ZERO)
                    .setStartRevision(from)
                    .setFragment(true))
            .build());
  }

  private Optional<Share> find(long id) {
    return shares.stream().filter(share -> share.id == id && !share.complete).findFirst();
  }

  /** Whether more is wanted of a watch. */
  public boolean isAwaited(long watch) {
    return find(watch).isPresent();
  }

  /** Adds an answer of the stream. */
  public void add(WatchResponse response) {
    find(response.getWatchId()).ifPresent(share -> add(share, response));
  }

  private void add(Share share, WatchResponse response) {
    share.bytes += response.getSerializedSize();
    var revisions = share.assembly.add(response);
    revisions.stream().filter(one -> one.number() < share.end).forEach(share.whole::add);
    if (revisions.isEmpty()) {
      return;
    }
    long newest = response.getHeader().getRevision();
    long reached = revisions.getLast().number();
    if (share.end == NO_END && newest - reached >= 2 * SHARE) {
      share.end = reached + 1;
    }
    if (reached >= share.end - 1) {
      share.complete = true;
      requests.accept(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(share.id))
              .build());
      if (shares.stream().allMatch(one -> one.complete)) {
        divide(shares.getLast(), newest);
      }
    }
  }

  /** Opens the next watches, as many as memory has room for what they tell. */
  private void divide(Share last, long newest) {
    long behind = (newest + 1 - last.end) / SHARE;
    long count = Math.min(Math.min(behind, MOST_SHARES), MOST_BYTES / Math.max(1, last.bytes));
    if (count < 2) {
      open(last.end, NO_END);
      return;
    }
    for (int i = 0; i < count; i++) {
      open(last.end + (long) i * SHARE, last.end + (i + 1L) * SHARE);
    }
  }

  /** Returns the revisions that are next; empty if more answers are needed. */
  public List<Revision> take() {
    var taken = new ArrayList<Revision>();
    while (!shares.isEmpty()) {
      var first = shares.getFirst();
      taken.addAll(first.whole);
      first.whole.clear();
      if (!first.complete) {
        break;
      }
      shares.removeFirst();
    }
    if (!taken.isEmpty()) {
      next = taken.getLast().number() + 1;
    }
    return taken;
  }
}
