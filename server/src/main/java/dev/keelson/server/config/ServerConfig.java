package dev.keelson.server.config;

import dev.keelson.server.state.auth.TokenSetting;
import dev.keelson.server.support.age.Recipients;
import dev.keelson.tls.TlsSettings;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The complete configuration of a member; validated and immutable. A value has the meaning of
 * etcd's flag where there is one.
 */
public record ServerConfig(
    Identity identity,
    Listeners listeners,
    InitialCluster initialCluster,
    Membership membership,
    Timing timing,
    Limits limits,
    Connections connections,
    AutoCompaction autoCompaction,
    Auth auth,
    HttpPolicy http,
    Security security,
    Resources resources,
    LogSetting log,
    Warnings warnings,
    Metrics metrics,
    Optional<Tracing> tracing) {

  /** The same configuration with the members that were found elsewhere. */
  public ServerConfig with(InitialCluster found) {
    return new ServerConfig(
        identity,
        listeners,
        found,
        membership,
        timing,
        limits,
        connections,
        autoCompaction,
        auth,
        http,
        security,
        resources,
        log,
        warnings,
        metrics,
        tracing);
  }

  /** The configuration from flags alone. */
  public static ServerConfig of(String... args) throws ConfigException {
    var settings = Flags.parse(Dialect.KEELSON, List.of(args), new IgnoredSettings());
    return new ConfigBuilder(Dialect.KEELSON, settings, unused -> false).build();
  }

  /**
   * The member's name and its directories.
   *
   * @param walDir the log's, if it has a place of its own
   */
  public record Identity(String name, Path dataDir, Optional<Path> walDir) {}

  /**
   * The addresses that the member listens on and those that it advertises. Listen URLs hold an IP
   * or localhost; all lists have at least one element, but for the last three.
   *
   * @param listenMetricsUrls for metrics and probes alone, beside the client port
   * @param listenClientHttpUrls for HTTP; if there are any, the client port speaks gRPC alone
   * @param takeoverClientUrls further client URLs, after the cut-over of a migration
   */
  public record Listeners(
      List<MemberUrl> listenClientUrls,
      List<MemberUrl> advertiseClientUrls,
      List<MemberUrl> listenPeerUrls,
      List<MemberUrl> advertisePeerUrls,
      List<MemberUrl> listenMetricsUrls,
      List<MemberUrl> listenClientHttpUrls,
      List<MemberUrl> takeoverClientUrls) {
    public Listeners {
      listenClientUrls = List.copyOf(listenClientUrls);
      advertiseClientUrls = List.copyOf(advertiseClientUrls);
      listenPeerUrls = List.copyOf(listenPeerUrls);
      advertisePeerUrls = List.copyOf(advertisePeerUrls);
      listenMetricsUrls = List.copyOf(listenMetricsUrls);
      listenClientHttpUrls = List.copyOf(listenClientHttpUrls);
      takeoverClientUrls = List.copyOf(takeoverClientUrls);
    }
  }

  /**
   * The members of a new cluster, or of the one to join; ignored by a member that has data.
   *
   * @param members peer URLs by member name, in the order given; holds this member
   * @param token salt of the cluster id
   * @param discovery where the others are found; unless in the flags, {@code members} is this
   *     member alone
   */
  public record InitialCluster(
      Map<String, List<MemberUrl>> members, State state, String token, Discovery discovery) {
    /** Whether the cluster is new or exists already. */
    public enum State {
      NEW,
      EXISTING
    }

    public InitialCluster {
      var copy = new LinkedHashMap<String, List<MemberUrl>>();
      members.forEach((name, urls) -> copy.put(name, List.copyOf(urls)));
      members = Collections.unmodifiableMap(copy);
    }

    /** The same peer URLs as texts. */
    public Map<String, List<String>> peerUrls() {
      var urls = new LinkedHashMap<String, List<String>>();
      members.forEach(
          (name, own) -> urls.put(name, own.stream().map(MemberUrl::toString).toList()));
      return urls;
    }
  }

  /**
   * Rules for changes of the members.
   *
   * @param strictReconfigCheck whether changes that endanger the majority are refused
   * @param forceNewCluster whether the member becomes the only one, as a majority is lost for good
   * @param rejoin whether the member rejoins automatically if its data is lost or stale
   * @param autoPromote whether a learner asks to vote once it has caught up
   * @param shedClients whether a slow member gives up its clients and its leadership
   */
  public record Membership(
      boolean strictReconfigCheck,
      int maxLearners,
      boolean forceNewCluster,
      boolean rejoin,
      boolean autoPromote,
      boolean shedClients) {}

  /**
   * Raft's timeouts and other intervals.
   *
   * @param electionTimeoutMillis at least five heartbeats, at most 50 seconds
   * @param snapshotCount applied entries after which the store is flushed and the log behind it may
   *     be released; at most one flush in as many milliseconds
   * @param snapshotCatchupEntries entries kept behind that point for slow followers
   * @param leaseCheckpointNanos between two checkpoints of a long lease's remaining time
   * @param watchProgressMillis between progress notifications to an idle watcher that asked for
   *     them
   */
  public record Timing(
      int heartbeatIntervalMillis,
      int electionTimeoutMillis,
      long snapshotCount,
      long snapshotCatchupEntries,
      long leaseCheckpointNanos,
      long watchProgressMillis) {}

  /**
   * Limits for clients.
   *
   * @param quotaBackendBytes 0 to derive it from the disk's size, negative for no quota
   * @param maxConcurrentStreams HTTP/2 streams of one client connection
   * @param snapshotSaveBytesPerSecond read for all snapshots that clients save; 0 for no bound
   * @param maskedPrefixes of the keys whose values the Inspect service returns only on request
   * @param clusterName for people to read; may be empty
   */
  public record Limits(
      long quotaBackendBytes,
      int maxRequestBytes,
      int maxTxnOps,
      int maxConcurrentStreams,
      long snapshotSaveBytesPerSecond,
      List<String> maskedPrefixes,
      String clusterName) {}

  /**
   * Listeners and connections.
   *
   * @param reusePort whether other processes may listen on the same ports, if they ask for it too
   * @param leastPingNanos that a client must leave between two pings
   * @param pingNanos of a client's silence until the member pings it; 0 for never
   * @param pingTimeoutNanos for its answer
   * @param dialsFromAdvertised whether connections to peers use the advertised address as their
   *     source
   */
  public record Connections(
      boolean reusePort,
      long leastPingNanos,
      long pingNanos,
      long pingTimeoutNanos,
      boolean dialsFromAdvertised) {
    public Connections(
        boolean reusePort, long leastPingNanos, long pingNanos, long pingTimeoutNanos) {
      this(reusePort, leastPingNanos, pingNanos, pingTimeoutNanos, false);
    }
  }

  /** What takes longer is logged: applying a batch of writes, and answering a unary call. */
  public record Warnings(long applyNanos, long callNanos) {}

  /**
   * Authentication of clients.
   *
   * @param bcryptCost of new passwords
   */
  public record Auth(TokenSetting tokens, int bcryptCost) {}

  /**
   * TLS with clients and with peers. The scheme of each URL says whether its connections are
   * encrypted.
   *
   * @param commonNameIsUser whether the common name of a client's certificate is the name of its
   *     user (AU22); a certificate may be demanded without that (AU27)
   */
  public record Security(TlsSettings clients, TlsSettings peers, boolean commonNameIsUser) {}

  /**
   * Which optional metrics are exported.
   *
   * @param extensive the duration of calls
   * @param prefixes the sizes of the largest prefixes
   */
  public record Metrics(boolean extensive, boolean prefixes) {}

  /**
   * Calls as spans of OpenTelemetry.
   *
   * @param address host:port of the collector
   * @param instanceId of this member; perhaps empty
   * @param samplesPerMillion calls that are sent though their client does not trace them
   */
  public record Tracing(
      String address, String serviceName, String instanceId, int samplesPerMillion) {}

  /** Automatic compaction of history. */
  public sealed interface AutoCompaction {
    /** Keeps all history. */
    record Off() implements AutoCompaction {}

    /** Keeps the history of this period. */
    record Periodic(long retentionNanos) implements AutoCompaction {}

    /** Keeps this many revisions. */
    record Revisions(long count) implements AutoCompaction {}
  }

  /**
   * Where backups go, and how often. A backup is deleted once it is at least {@code
   * retentionSeconds} old and not among the newest {@code keep}.
   *
   * @param recipients empty if backups are not encrypted
   */
  public record Backup(
      BackupLocation location,
      long intervalSeconds,
      int keep,
      long retentionSeconds,
      Recipients recipients,
      boolean allowUnencrypted) {

    /** Never adds plain files to encrypted ones. */
    public Backup(
        BackupLocation location,
        long intervalSeconds,
        int keep,
        long retentionSeconds,
        Recipients recipients) {
      this(location, intervalSeconds, keep, retentionSeconds, recipients, false);
    }

    /** Backups stay for as long as {@code keep} regular ones take, however many are written. */
    public Backup(BackupLocation location, long intervalSeconds, int keep) {
      this(location, intervalSeconds, keep, intervalSeconds * keep, Recipients.NONE);
    }
  }

  /**
   * Resources that the member may use. All in bytes.
   *
   * @param walCacheBytes recent log entries kept in memory for followers
   * @param totalBytes all memory of the member; 0 to size it by its machine
   * @param blockCacheBytes RocksDB's blocks in memory
   * @param memtableBytes RocksDB's memtables, all column families together
   * @param snapshotSendBytesPerSecond 0 for no bound
   * @param scrub how files are read again to find damage
   * @param backup how the leader saves the store, if it does
   */
  public record Resources(
      long walSegmentBytes,
      long walCacheBytes,
      long totalBytes,
      long blockCacheBytes,
      long memtableBytes,
      long snapshotSendBytesPerSecond,
      Scrub scrub,
      Optional<Backup> backup) {
    /** What the JVM itself takes beside the heap. */
    private static final long JVM_BYTES = 96L << 20;

    /** The buffers of connections beside the usual heap. */
    private static final long NETWORK_BYTES = 160L << 20;

    /**
     * The memory of a member with this heap, without a value cache outside the heap. Memtables
     * count as cached blocks.
     */
    public long memoryBytes(long heapBytes) {
      long network = new HeapShare(heapBytes).of(NETWORK_BYTES);
      return heapBytes + Math.max(blockCacheBytes, memtableBytes) + JVM_BYTES + network;
    }
  }

  /**
   * How files are read again to find damage.
   *
   * @param intervalNanos from one pass to the next; 0 for none
   */
  public record Scrub(long intervalNanos, long bytesPerSecond) {}

  /** The lowest level that is logged. */
  public enum LogLevel {
    DEBUG,
    INFO,
    WARN,
    ERROR
  }
}
