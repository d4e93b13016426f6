package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Reconnects;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Stream;
import dev.keelson.client.RawCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A watch of all keys, which goes on at another member when one is lost. */
final class SourceChanges implements ChangeFeed {
  /** A watch that begins with an outdated token is refused, and the next one has a new one. */
  private static final int MOST_REFUSALS = 3;

  private static final int MAX_REVISIONS = 1_000;
  private static final long MAX_BYTES = 4 << 20;
  private static final long MAX_GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final Duration GATHER_WAIT = Duration.ofMillis(2);

  private final RawCalls calls;
  private final CatchUp changes;
  private final Reconnects reconnects;
  private Optional<Stream<WatchRequest, WatchResponse>> open = Optional.empty();
  private int refusals;

  /** Kept if a later call fails. */
  private final List<Revision> gathered = new ArrayList<>();

  SourceChanges(Session session, RawCalls calls, long from) {
    this.calls = calls;
    this.changes = new CatchUp(from);
    this.reconnects = new Reconnects(session);
  }

  /**
   * A watch that is up to date sends each revision separately. Taking them one at a time would cost
   * several round trips for each.
   */
  @Override
  public List<Revision> next(Duration timeout) throws InterruptedException, MigrationException {
    long bytes = 0;
    var more = nextResponse(timeout);
    long start = System.nanoTime();
    while (!more.isEmpty()) {
      gathered.addAll(more);
      bytes += more.stream().mapToLong(Revision::bytes).sum();
      boolean isFull =
          gathered.size() >= MAX_REVISIONS
              || bytes >= MAX_BYTES
              || System.nanoTime() - start >= MAX_GATHER_NANOS;
      more = isFull ? List.of() : nextResponse(GATHER_WAIT);
    }
    var revisions = List.copyOf(gathered);
    gathered.clear();
    return revisions;
  }

  private List<Revision> nextResponse(Duration timeout)
      throws InterruptedException, MigrationException {
    try {
      while (true) {
        var revisions = changes.take();
        if (!revisions.isEmpty()) {
          return revisions;
        }
        Optional<WatchResponse> response = stream().next(timeout);
        if (response.isEmpty()) {
          return List.of();
        }
        reconnects.succeeded();
        if (!response.get().getCanceled()) {
          refusals = 0;
          changes.add(response.get());
        } else if (changes.isAwaited(response.get().getWatchId())) {
          refused(response.get());
          return List.of();
        }
      }
    } catch (Stream.Ended e) {
      close();
      reopen(e);
      return List.of();
    }
  }

  private Stream<WatchRequest, WatchResponse> stream() {
    if (open.isEmpty()) {
      var stream = ClusterCalls.open(calls, WatchGrpc.getWatchMethod());
      changes.start(stream::send);
      open = Optional.of(stream);
    }
    return open.get();
  }

  private void refused(WatchResponse response) throws MigrationException {
    close();
    if (response.getCompactRevision() != 0) {
      throw new MigrationException(
          ("the old cluster compacted revision %d before it was copied: restore the new"
                      + " members")
                  .formatted(changes.next())
              + " from a new snapshot");
    }
    if (++refusals > MOST_REFUSALS) {
      throw new MigrationException(
          "the old cluster canceled the watch: " + response.getCancelReason());
    }
  }

  private void reopen(Stream.Ended end) throws InterruptedException, MigrationException {
    try {
      reconnects.after(end.status());
    } catch (CtlException e) {
      if (++refusals > MOST_REFUSALS) {
        throw new MigrationException("the old cluster canceled the watch: " + e.line());
      }
    }
  }

  @Override
  public void close() {
    open.ifPresent(Stream::close);
    open = Optional.empty();
  }
}
