package dev.keelson.server.maintenance.usage;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.keelson.api.usage.Space;
import dev.keelson.api.usage.UsageCursor;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.api.usage.UsageResponse;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyInterval;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Responds to one usage request. It counts the prefix, unless the prefix is large and the last scan
 * with the changes since then gives the same result. Used once, by one thread.
 */
public final class SpaceQuery {
  /** A prefix with fewer versions is counted in about 10 ms. */
  private static final long LARGE_VERSIONS = 20_000;

  private final SpaceScan scan;
  private final UsageRequest request;
  private final Reader reader;
  private final long largeVersions;
  private final Bytes prefix;
  private final StoreMark now;
  private final Breakdown breakdown;

  /** Empty for a caller who may not read the whole prefix. */
  private final Optional<Trend> trend;

  /**
   * What the call may read, and for how long.
   *
   * @param readable the parts of the prefix that the caller may read, ascending
   * @param readsAllKeys whether the caller may read the whole store
   */
  public record Reader(
      long member,
      ReadView view,
      List<KeyInterval> readable,
      boolean readsAllKeys,
      BooleanSupplier timeIsUp) {}

  public SpaceQuery(SpaceScan scan, UsageRequest request, Reader reader) {
    this(scan, request, reader, LARGE_VERSIONS);
  }

  SpaceQuery(SpaceScan scan, UsageRequest request, Reader reader, long largeVersions) {
    this.scan = scan;
    this.request = request;
    this.reader = reader;
    this.largeVersions = largeVersions;
    this.prefix = Prefixes.bytes(request.getPrefix());
    this.breakdown = new Breakdown(request);
    this.trend = isRestricted() ? Optional.empty() : scan.trend();
    this.now = scan.mark(reader.view);
  }

  private boolean isRestricted() {
    return !reader.readable.equals(List.of(KeyInterval.ofPrefix(prefix)));
  }

  /**
   * Returns the figures, and a cursor if they are incomplete.
   *
   * @param cursor the parsed cursor of the request; empty in the first call
   */
  public UsageResponse.Builder respond(Optional<UsageCursor> cursor) {
    var response =
        cursor.map(this::count).or(() -> trend.flatMap(this::fromScan)).orElseGet(this::start);
    if (request.getHeatMap()) {
      trend.ifPresent(known -> response.setHeatMap(known.heatMap(prefix, now.nanos())));
    }
    if (reader.readsAllKeys) {
      response.setStore(scan.storeUsage(now));
    }
    return response.setRestricted(isRestricted());
  }

  private Optional<UsageResponse.Builder> fromScan(Trend known) {
    var summary = known.summary();
    var node = summary.find(prefix).filter(found -> found.versions >= largeVersions);
    if (node.isEmpty() || request.getAll()) {
      return Optional.empty();
    }
    var level = new ScannedLevel(summary, node.get());
    var asOf = summary.mark();
    if (request.getCached()) {
      asOf = asOf.hasSameContent(now) ? now : asOf;
      if (request.getKeys()) {
        breakdown.keys().restore(summary.keys(), request.getPrefix());
      }
    } else if (!request.getKeys()
        && level.knowsLargest(Breakdown.limitOf(request))
        && level.catchUp(reader.view, now, reader.timeIsUp)) {
      asOf = now;
    } else {
      return Optional.empty();
    }
    level.fill(breakdown);
    return Optional.of(response(asOf.revision(), asOf.nanos(), -1));
  }

  private UsageResponse.Builder start() {
    long revision = reader.view.revision();
    return count(
        UsageCursor.newBuilder()
            .setRevision(revision)
            .setRecentAfter(
                trend.map(t -> t.baseline(now.nanos()).mark.revision()).orElse(revision))
            .setMember(reader.member)
            .setStartedNanos(now.nanos())
            .build());
  }

  private UsageResponse.Builder count(UsageCursor cursor) {
    var view = reader.view;
    // Every call counts the revision of the first, unless this member does not have it.
    boolean kept =
        cursor.getRevision() >= view.compactRevision() && cursor.getRevision() <= view.revision();
    long revision = kept ? cursor.getRevision() : view.revision();
    long started = cursor.getMember() == reader.member ? cursor.getStartedNanos() : now.nanos();
    breakdown.restore(cursor);
    var stopped = walk(Prefixes.bytes(cursor.getPosition()), revision, cursor.getRecentAfter());
    if (stopped.isEmpty()) {
      breakdown.closeChild();
      return response(revision, started, cursor.getRecentAfter());
    }
    var next =
        UsageCursor.newBuilder()
            .setPosition(Prefixes.wire(stopped.get()))
            .setRevision(revision)
            .setRecentAfter(cursor.getRecentAfter())
            .setMember(reader.member)
            .setStartedNanos(started);
    breakdown.save(next);
    var partial = response(revision, started, cursor.getRecentAfter());
    partial.getTotalBuilder().clearGrowthBytes();
    return partial.setCursor(next.build().toByteString());
  }

  private Optional<Bytes> walk(Bytes position, long revision, long recentAfter) {
    var sizes = reader.view.content().sizes();
    for (var part : reader.readable) {
      var stopped =
          sizes.walk(
              part,
              position,
              revision,
              (key, written, bytes, version, newest) -> {
                breakdown.count(key, bytes, newest ? version : 0, written > recentAfter);
                return !breakdown.isFull();
              },
              reader.timeIsUp);
      if (stopped.isPresent()) {
        return stopped;
      }
    }
    return Optional.empty();
  }

  private UsageResponse.Builder response(long revision, long nanos, long recentAfter) {
    var baseline = trend.map(known -> known.baseline(nanos));
    long seconds =
        baseline.map(from -> NANOSECONDS.toSeconds(nanos - from.mark.nanos())).orElse(0L);
    return breakdown
        .response(
            tally ->
                seconds > 0
                    ? withGrowth(tally, baseline.orElseThrow(), recentAfter)
                    : tally.space().build())
        .setRevision(revision)
        .setAgeMillis(Math.max(0, NANOSECONDS.toMillis(now.nanos() - nanos)))
        .setGrowthSeconds(Math.max(0, seconds));
  }

  private Space withGrowth(Tally tally, Sample baseline, long recentAfter) {
    var space = tally.space();
    // While no compaction has removed anything, a prefix has grown by what was written to it.
    if (!baseline.knows(tally.prefix)
        && baseline.mark.revision() == recentAfter
        && baseline.mark.removedBytes() == now.removedBytes()) {
      space.setGrowthBytes(tally.writtenBytes);
    } else if (baseline.knows(tally.prefix) || reader.readsAllKeys) {
      // An estimate would disclose the size of another prefix.
      baseline.growthOf(tally).ifPresent(space::setGrowthBytes);
    }
    return space.build();
  }
}
