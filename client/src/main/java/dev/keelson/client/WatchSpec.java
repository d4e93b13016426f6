package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest.FilterType;
import org.jspecify.annotations.Nullable;

/**
 * The key range, start revision and options of a watch. Instances are immutable, and option methods
 * return a modified copy.
 */
public final class WatchSpec {
  private static final long BUFFER_BYTES = 4L << 20;

  private final KeyRange range;
  private final WatchCreateRequest request;
  private final long bufferBytes;
  private final @Nullable Position origin;

  private WatchSpec(
      KeyRange range, WatchCreateRequest request, long bufferBytes, @Nullable Position origin) {
    this.origin = origin;
    this.range = requireNonNull(range, "range");
    this.request = request;
    this.bufferBytes = bufferBytes;
  }

  /**
   * Returns a specification that watches the range for changes made after the watch is requested.
   */
  public static WatchSpec of(KeyRange range) {
    var request = WatchCreateRequest.newBuilder().setFragment(true).setProgressNotify(true).build();
    return new WatchSpec(range, request, BUFFER_BYTES, null);
  }

  /** As {@link #of}, for one key. */
  public static WatchSpec key(String key) {
    return of(KeyRange.single(key));
  }

  /** As {@link #of}, for all keys with the prefix. */
  public static WatchSpec prefix(String prefix) {
    return of(KeyRange.prefix(prefix));
  }

  /**
   * Returns a copy that delivers all changes from the given revision, inclusive.
   *
   * @throws IllegalArgumentException if {@code revision} is not positive
   */
  public WatchSpec fromRevision(long revision) {
    if (revision < 1) {
      throw new IllegalArgumentException("revision must be positive: " + revision);
    }
    return startingAt(revision, null);
  }

  /**
   * Returns a copy that delivers all changes after the position. Unlike with {@link #fromRevision},
   * the watch also fails if the store was restored before the watch has started.
   */
  public WatchSpec after(Position position) {
    return startingAt(position.revision() + 1, position);
  }

  private WatchSpec startingAt(long revision, @Nullable Position history) {
    var started = request.toBuilder().setStartRevision(revision).build();
    return new WatchSpec(range, started, bufferBytes, history);
  }

  /** Returns a copy whose changes include the previous key-value pairs. */
  public WatchSpec withPrevious() {
    return with(request.toBuilder().setPrevKv(true));
  }

  /** Returns a copy that does not deliver puts. */
  public WatchSpec withoutPuts() {
    return with(request.toBuilder().addFilters(FilterType.NOPUT));
  }

  /** Returns a copy that does not deliver deletions. */
  public WatchSpec withoutDeletes() {
    return with(request.toBuilder().addFilters(FilterType.NODELETE));
  }

  /**
   * Returns a copy with the given buffer size for a slow subscriber. The default is 4 MiB. When the
   * buffer is full, further changes remain on the server until there is space. The changes of one
   * revision or one server message are never split, and may exceed the buffer size.
   *
   * @throws IllegalArgumentException if {@code bytes} is not positive
   */
  public WatchSpec bufferBytes(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("buffer size must be positive: " + bytes + " bytes");
    }
    return new WatchSpec(range, request, bytes, origin);
  }

  KeyRange range() {
    return range;
  }

  /** The start revision; 0 for changes after the request. */
  long startRevision() {
    return request.getStartRevision();
  }

  @Nullable Position origin() {
    return origin;
  }

  long bufferBytes() {
    return bufferBytes;
  }

  WatchCreateRequest message(Namespace namespace, long startRevision) {
    KeyRange outward = namespace.outward(range);
    return request.toBuilder()
        .setKey(Namespace.first(outward))
        .setRangeEnd(Namespace.end(outward))
        .setStartRevision(startRevision)
        .build();
  }

  private WatchSpec with(WatchCreateRequest.Builder changed) {
    return new WatchSpec(range, changed.build(), bufferBytes, origin);
  }
}
