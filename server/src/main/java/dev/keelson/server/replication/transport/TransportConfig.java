package dev.keelson.server.replication.transport;

import dev.keelson.raft.RaftConfig;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.cluster.version.Features;
import dev.keelson.tls.TlsContexts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The bounds the transport works within.
 *
 * @param listenUrls where peers reach us, {@code http://host:port}; port 0 takes any free one
 * @param serverVersion sent to peers in the handshake
 * @param maxFrameBytes the largest message; must exceed the largest entry
 * @param maxOutboxBytes appends and forwarded proposals that wait for one peer (MEM-bound); the
 *     last message may go over it. More than the core has in flight to a follower
 * @param snapshotBytesPerSecond the pace of one snapshot transfer; 0 is as fast as it goes
 * @param timing how patient the transport is
 * @param tls for URLs with https
 * @param reusePort whether other processes may listen on the same ports, if they ask for it too
 * @param origin the address of this process
 */
public record TransportConfig(
    List<String> listenUrls,
    String serverVersion,
    int maxFrameBytes,
    long maxOutboxBytes,
    long snapshotBytesPerSecond,
    Timing timing,
    Optional<TlsContexts> tls,
    boolean reusePort,
    Origin origin) {

  /** What may wait beside all appends in flight: notices of commits, and what is sent again. */
  private static final long SPARE_OUTBOX_BYTES = 4L << 20;

  public TransportConfig {
    listenUrls = List.copyOf(listenUrls);
  }

  /** The production bounds. */
  public static TransportConfig defaults(List<String> listenUrls, String serverVersion) {
    return new TransportConfig(
        listenUrls,
        serverVersion,
        PeerLimits.maxFrameBytes(Features.OWN),
        RaftConfig.MAX_INFLIGHT_BYTES + SPARE_OUTBOX_BYTES,
        0,
        Timing.defaults(),
        Optional.empty(),
        false,
        Origin.UNKNOWN);
  }

  /** The same with another pace of snapshots. */
  public TransportConfig withSnapshotBytesPerSecond(long pace) {
    return new TransportConfig(
        listenUrls,
        serverVersion,
        maxFrameBytes,
        maxOutboxBytes,
        pace,
        timing,
        tls,
        reusePort,
        origin);
  }

  /** The same with TLS. */
  public TransportConfig withTls(Optional<TlsContexts> contexts) {
    return new TransportConfig(
        listenUrls,
        serverVersion,
        maxFrameBytes,
        maxOutboxBytes,
        snapshotBytesPerSecond,
        timing,
        contexts,
        reusePort,
        origin);
  }

  /** The same with ports that may be shared, or not. */
  public TransportConfig withReusePort(boolean shared) {
    return new TransportConfig(
        listenUrls,
        serverVersion,
        maxFrameBytes,
        maxOutboxBytes,
        snapshotBytesPerSecond,
        timing,
        tls,
        shared,
        origin);
  }

  public TransportConfig withOrigin(Origin own) {
    return new TransportConfig(
        listenUrls,
        serverVersion,
        maxFrameBytes,
        maxOutboxBytes,
        snapshotBytesPerSecond,
        timing,
        tls,
        reusePort,
        own);
  }

  /** Whether this process listens on the port of one of these URLs, or advertises it. */
  boolean hasPortOf(List<String> urls) {
    return ports(Stream.concat(listenUrls.stream(), origin.advertisedUrls().stream()))
        .anyMatch(own -> ports(urls.stream()).anyMatch(own::equals));
  }

  private static Stream<Integer> ports(Stream<String> urls) {
    return urls.flatMap(url -> PeerUrl.parse(url).stream()).map(PeerUrl::port);
  }

  /**
   * How patient the transport is.
   *
   * @param firstRetry the wait after the first failed dial; doubles up to the longest
   * @param longestRetry the wait between dials to a peer that is down. A peer that has lost its
   *     data listens for them only briefly (MB-bootstrap)
   * @param longestRefusedRetry the wait between dials to a peer that has expelled us, or refuses a
   *     snapshot
   * @param connectTimeout until a dial that is not answered has failed
   * @param tick the unit of the two counts below, and the time between pings
   * @param handshakeTicks until a connection must have sent its hello
   * @param silentTicks until a silent peer counts as lost
   */
  public record Timing(
      Duration firstRetry,
      Duration longestRetry,
      Duration longestRefusedRetry,
      Duration connectTimeout,
      Duration tick,
      int handshakeTicks,
      int silentTicks) {

    public static Timing defaults() {
      return new Timing(
          Duration.ofMillis(30),
          Duration.ofMillis(500),
          Duration.ofSeconds(5),
          Duration.ofSeconds(2),
          Duration.ofSeconds(1),
          3,
          4);
    }
  }
}
