package dev.keelson.server.config;

import dev.keelson.server.config.ServerConfig.AutoCompaction;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.state.auth.TokenSetting;
import dev.keelson.server.support.age.Recipients;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a configuration from settings, or says which of them are invalid. */
final class ConfigBuilder {
  private static final long LEAST_LEASE_CHECKPOINT_NANOS = 1_000_000_000;
  private static final long MEBIBYTE = 1L << 20;
  private static final long GIBIBYTE = 1L << 30;
  private static final long DEFAULT_WATCH_PROGRESS_MILLIS = 600_000;
  private static final long LEAST_WATCH_PROGRESS_NANOS = 100_000_000;
  private static final long LEAST_SCRUB_NANOS = 1_000_000_000;
  private static final long LEAST_BACKUP_NANOS = 60_000_000_000L;
  private static final int MAX_ELECTION_MILLIS = 50_000;
  private static final int HEARTBEATS_PER_ELECTION = 5;
  // Messages between members, and all requests in progress on one, are bounded to 64 MiB.
  // The most hours that 64 bits of nanoseconds hold.
  static final long MAX_HOURS = 2_562_047;
  private static final Pattern NAME = Pattern.compile("[^\\s,=/\\\\]{1,255}");
  private static final Pattern ETCD_NAME = Pattern.compile("[^\\p{Cntrl},=]{1,255}");

  private final Dialect dialect;
  private final Predicate<Path> holdsMember;
  private final Settings settings;
  private final TypedSettings typed;
  private final AddressBuilder addresses;
  private final TlsBuilder tls;
  private List<String> limitWarnings = List.of();

  /**
   * Creates a builder.
   *
   * @param holdsMember whether a data directory has data, which overrides --initial-cluster
   */
  ConfigBuilder(Dialect dialect, Settings settings, Predicate<Path> holdsMember) {
    this.dialect = dialect;
    this.holdsMember = holdsMember;
    this.settings = settings;
    this.typed = new TypedSettings(settings);
    this.addresses = new AddressBuilder(dialect, typed);
    this.tls = new TlsBuilder(typed);
  }

  /** Warnings about the configuration that was built, one line each. */
  List<String> warnings() {
    return Stream.of(
            addresses.warnings(),
            tls.warnings(),
            limitWarnings,
            FeatureGates.warnings(settings.text(Flag.FEATURE_GATES)))
        .flatMap(List::stream)
        .toList();
  }

  ServerConfig build() throws ConfigException {
    String name = settings.text(Flag.NAME);
    if (!(dialect == Dialect.ETCD ? ETCD_NAME : NAME).matcher(name).matches()) {
      throw settings.refuse(
          Flag.NAME, "must be 1 to 255 characters without spaces, commas, '=' or slashes");
    }
    var identity = identity(name);
    var listeners = addresses.listeners();
    var security = tls.security(listeners, identity.dataDir());
    return new ServerConfig(
        identity,
        listeners,
        addresses.initialCluster(
            name, listeners.advertisePeerUrls(), holdsMember.test(identity.dataDir())),
        membership(),
        timing(),
        limits(),
        connections(),
        autoCompaction(),
        auth(),
        http(listeners, security),
        security,
        resources(),
        new LogBuilder(typed).log(),
        warningTimes(),
        metrics(),
        new TracingBuilder(typed).tracing());
  }

  private ServerConfig.Metrics metrics() throws ConfigException {
    boolean prefixes = typed.isOn(Flag.METRICS_PREFIXES);
    return switch (typed.word(Flag.METRICS)) {
      case "basic" -> new ServerConfig.Metrics(false, prefixes);
      case "extensive" -> new ServerConfig.Metrics(true, prefixes);
      default -> throw settings.refuse(Flag.METRICS, "must be 'basic' or 'extensive'");
    };
  }

  private ServerConfig.Identity identity(String name) throws ConfigException {
    String given = settings.text(Flag.DATA_DIR);
    Path dataDir =
        given.isEmpty()
            ? typed.path(Flag.NAME, name + ".keelson")
            : typed.path(Flag.DATA_DIR, given);
    var walDir = typed.file(Flag.WAL_DIR);
    var taken = List.of(dataDir, dataDir.resolve(DataDirectory.HOME));
    if (walDir.isPresent() && taken.contains(walDir.get())) {
      throw settings.refuse(Flag.WAL_DIR, "must not be the data directory itself");
    }
    return new ServerConfig.Identity(name, dataDir, walDir);
  }

  private ServerConfig.Timing timing() throws ConfigException {
    int heartbeat = (int) typed.number(Flag.HEARTBEAT_INTERVAL, 1, MAX_ELECTION_MILLIS);
    int election = (int) typed.number(Flag.ELECTION_TIMEOUT, 1, Integer.MAX_VALUE);
    if (election < HEARTBEATS_PER_ELECTION * heartbeat) {
      throw settings.refuse(
          Flag.ELECTION_TIMEOUT,
          "must be at least 5 times --heartbeat-interval, which is "
              + heartbeat
              + ", so at least "
              + HEARTBEATS_PER_ELECTION * heartbeat);
    }
    if (election > MAX_ELECTION_MILLIS) {
      throw settings.refuse(Flag.ELECTION_TIMEOUT, "must be at most " + MAX_ELECTION_MILLIS);
    }
    return new ServerConfig.Timing(
        heartbeat,
        election,
        typed.number(Flag.SNAPSHOT_COUNT, 1, Long.MAX_VALUE),
        typed.number(Flag.SNAPSHOT_CATCHUP_ENTRIES, 0, Long.MAX_VALUE),
        leaseCheckpointNanos(),
        watchProgressMillis());
  }

  private long leaseCheckpointNanos() throws ConfigException {
    var flag = Flag.LEASE_CHECKPOINT_INTERVAL;
    long nanos = typed.nanos(flag).orElse(0);
    if (nanos < LEAST_LEASE_CHECKPOINT_NANOS) {
      throw settings.refuse(flag, "must be a duration such as 10s or 5m, at least 1s");
    }
    return nanos;
  }

  private long watchProgressMillis() throws ConfigException {
    var flag = Flag.WATCH_PROGRESS_NOTIFY_INTERVAL;
    long nanos = typed.nanos(flag).orElse(-1);
    if (nanos == 0) {
      return DEFAULT_WATCH_PROGRESS_MILLIS; // as etcd does for its own default
    }
    if (nanos < LEAST_WATCH_PROGRESS_NANOS) {
      throw settings.refuse(flag, "must be a duration such as 5s or 10m, at least 100ms");
    }
    return nanos / 1_000_000;
  }

  private ServerConfig.Membership membership() throws ConfigException {
    return new ServerConfig.Membership(
        typed.isOn(Flag.STRICT_RECONFIG_CHECK),
        (int) typed.number(Flag.MAX_LEARNERS, 0, Integer.MAX_VALUE),
        typed.isOn(Flag.FORCE_NEW_CLUSTER),
        typed.isOn(Flag.REJOIN),
        typed.isOn(Flag.AUTO_PROMOTE),
        typed.isOn(Flag.SHED_CLIENTS));
  }

  private ServerConfig.Limits limits() throws ConfigException {
    var requestSize = RequestSize.of(typed);
    limitWarnings = requestSize.warnings();
    long quota = typed.bytes(Flag.QUOTA_BACKEND_BYTES, Long.MIN_VALUE, Long.MAX_VALUE);
    return new ServerConfig.Limits(
        quota,
        requestSize.bytes(),
        (int) typed.number(Flag.MAX_TXN_OPS, 1, Integer.MAX_VALUE),
        // etcd's own default, 2^32 - 1, means no limit.
        (int)
            Math.min(typed.number(Flag.MAX_CONCURRENT_STREAMS, 1, 0xFFFF_FFFFL), Integer.MAX_VALUE),
        typed.bytes(Flag.SNAPSHOT_SAVE_RATE_BYTES, 0, Long.MAX_VALUE),
        typed.list(Flag.UI_MASK),
        settings.text(Flag.CLUSTER_NAME).strip());
  }

  private ServerConfig.Connections connections() throws ConfigException {
    long interval = duration(Flag.GRPC_KEEPALIVE_INTERVAL);
    long timeout = duration(Flag.GRPC_KEEPALIVE_TIMEOUT);
    String gates = settings.text(Flag.FEATURE_GATES);
    var mistake = FeatureGates.mistakeIn(gates);
    if (mistake.isPresent()) {
      throw settings.refuse(Flag.FEATURE_GATES, mistake.get());
    }
    return new ServerConfig.Connections(
        typed.isOn(Flag.SOCKET_REUSE_PORT),
        duration(Flag.GRPC_KEEPALIVE_MIN_TIME),
        timeout == 0 ? 0 : interval,
        timeout,
        FeatureGates.setsLocalAddress(gates));
  }

  private ServerConfig.Warnings warningTimes() throws ConfigException {
    return new ServerConfig.Warnings(
        duration(Flag.WARNING_APPLY_DURATION), duration(Flag.WARNING_UNARY_REQUEST_DURATION));
  }

  private long duration(Flag flag) throws ConfigException {
    return typed
        .nanos(flag)
        .orElseThrow(
            () -> settings.refuse(flag, "must be a duration such as " + flag.defaultText()));
  }

  private ServerConfig.Auth auth() throws ConfigException {
    long ttl = typed.number(Flag.AUTH_TOKEN_TTL, 1, Integer.MAX_VALUE);
    return new ServerConfig.Auth(
        new TokenSetting(settings.text(Flag.AUTH_TOKEN), ttl, GoDuration::parse),
        (int) typed.number(Flag.BCRYPT_COST, Integer.MIN_VALUE, Integer.MAX_VALUE));
  }

  private HttpPolicy http(ServerConfig.Listeners listeners, ServerConfig.Security security)
      throws ConfigException {
    var origins = listed(Flag.CORS);
    for (var origin : origins) {
      if (!HttpPolicy.isValidOrigin(origin)) {
        throw settings.refuse(
            Flag.CORS,
            "'" + origin + "' is not a valid origin; use scheme://host:port, loopback, none or *");
      }
    }
    var advertised =
        listeners.advertiseClientUrls().stream()
            .map(url -> url.host().toLowerCase(Locale.ROOT))
            .filter(host -> !host.equals("localhost"))
            .collect(Collectors.toSet());
    return new HttpPolicy(
        origins,
        listed(Flag.HOST_WHITELIST),
        typed.isOn(Flag.ENABLE_GRPC_GATEWAY),
        console(security),
        advertised);
  }

  private HttpPolicy.Console console(ServerConfig.Security security) throws ConfigException {
    if (settings.has(Flag.ENABLE_UI)) {
      return typed.isOn(Flag.ENABLE_UI)
          ? HttpPolicy.Console.EVERYWHERE
          : HttpPolicy.Console.NOWHERE;
    }
    return security.clients().clientCertificates()
        ? HttpPolicy.Console.WHERE_PROTECTED_OR_TLS
        : HttpPolicy.Console.WHERE_PROTECTED;
  }

  /** Splits a list; an empty one means all, as in etcd. */
  private Set<String> listed(Flag flag) throws ConfigException {
    String text = settings.text(flag);
    return text.isBlank() ? Set.of(HttpPolicy.ANY) : new LinkedHashSet<>(typed.list(flag));
  }

  private AutoCompaction autoCompaction() throws ConfigException {
    String mode = typed.word(Flag.AUTO_COMPACTION_MODE);
    String retention = typed.stripped(Flag.AUTO_COMPACTION_RETENTION);
    boolean plain = WholeNumber.parse(retention).isPresent();
    return switch (mode) {
      case "periodic" -> {
        long nanos = plain ? hours() : duration(retention);
        yield nanos == 0 ? new AutoCompaction.Off() : new AutoCompaction.Periodic(nanos);
      }
      case "revision" -> {
        long count = typed.number(Flag.AUTO_COMPACTION_RETENTION, 0, Long.MAX_VALUE);
        yield count == 0 ? new AutoCompaction.Off() : new AutoCompaction.Revisions(count);
      }
      case "" -> throw settings.refuse(Flag.AUTO_COMPACTION_MODE, "undefined auto-compaction-mode");
      default ->
          throw settings.refuse(
              Flag.AUTO_COMPACTION_MODE,
              "unknown auto-compaction-mode \"%s\"; must be 'periodic' or 'revision'"
                  .formatted(mode));
    };
  }

  private long hours() throws ConfigException {
    long hours = typed.number(Flag.AUTO_COMPACTION_RETENTION, 0, MAX_HOURS);
    return TimeUnit.HOURS.toNanos(hours);
  }

  private long duration(String text) throws ConfigException {
    return GoDuration.parse(text)
        .orElseThrow(
            () ->
                settings.refuse(
                    Flag.AUTO_COMPACTION_RETENTION,
                    "error parsing CompactionRetention: must be a duration such as 5m or 1h30m, or"
                        + " a number of hours"));
  }

  private ServerConfig.Resources resources() throws ConfigException {
    var resources =
        new ServerConfig.Resources(
            typed.bytes(Flag.WAL_SEGMENT_BYTES, MEBIBYTE, GIBIBYTE),
            typed.bytes(Flag.WAL_CACHE_BYTES, MEBIBYTE, Long.MAX_VALUE),
            typed.bytes(Flag.MEMORY_BYTES, 0, Long.MAX_VALUE),
            memory(Flag.BLOCK_CACHE_BYTES),
            memory(Flag.MEMTABLE_BYTES),
            typed.bytes(Flag.SNAPSHOT_SEND_RATE_BYTES, 0, Long.MAX_VALUE),
            scrub(),
            backup());
    long heap = Runtime.getRuntime().maxMemory();
    long needed = resources.memoryBytes(heap);
    if (resources.totalBytes() > 0 && resources.totalBytes() < needed) {
      throw settings.refuse(
          Flag.MEMORY_BYTES,
          "must be 0, or at least %dMiB with a heap of %d MiB. "
                  .formatted(Math.ceilDiv(needed, MEBIBYTE), heap >> 20)
              + "For less, reduce --block-cache-bytes, or the heap with"
              + " KEELSON_JAVA_OPTS=-XmxSIZE");
    }
    return resources;
  }

  /** What is set holds; a default shrinks with the heap. */
  private long memory(Flag flag) throws ConfigException {
    long bytes = typed.bytes(flag, MEBIBYTE, Long.MAX_VALUE);
    return settings.has(flag) ? bytes : HeapShare.ofThisProcess().of(bytes);
  }

  private Optional<ServerConfig.Backup> backup() throws ConfigException {
    long nanos = typed.nanos(Flag.BACKUP_INTERVAL).orElse(-1);
    if (nanos < LEAST_BACKUP_NANOS) {
      throw settings.refuse(
          Flag.BACKUP_INTERVAL, "must be a duration such as 12h or 30m, at least 1m");
    }
    int keep = (int) typed.number(Flag.BACKUP_KEEP, 1, 1_000_000);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(nanos);
    var recipients = backupRecipients();
    boolean plain = typed.isOn(Flag.BACKUP_ALLOW_UNENCRYPTED);
    if (settings.text(Flag.BACKUP_RETENTION).isBlank()) {
      return backupLocation()
          .map(at -> new ServerConfig.Backup(at, seconds, keep, seconds * keep, recipients, plain));
    }
    long retention = TimeUnit.NANOSECONDS.toSeconds(typed.nanos(Flag.BACKUP_RETENTION).orElse(-1));
    if (retention < 1) {
      throw settings.refuse(
          Flag.BACKUP_RETENTION, "must be a duration such as 48h, or 168h for a week");
    }
    int least = settings.has(Flag.BACKUP_KEEP) ? keep : 1;
    return backupLocation()
        .map(at -> new ServerConfig.Backup(at, seconds, least, retention, recipients, plain));
  }

  private Recipients backupRecipients() throws ConfigException {
    String text = settings.text(Flag.BACKUP_ENCRYPT_TO);
    try {
      return text.isBlank() ? Recipients.NONE : Recipients.parse(text);
    } catch (IllegalArgumentException e) {
      // Without the value, which may be a private key.
      throw ConfigException.invalid("--backup-encrypt-to " + e.getMessage());
    }
  }

  private Optional<BackupLocation> backupLocation() throws ConfigException {
    String text = typed.stripped(Flag.BACKUP_DIR);
    if (!BackupLocation.Bucket.isMeant(text)) {
      return typed.file(Flag.BACKUP_DIR).map(BackupLocation.Directory::new);
    }
    BackupLocation bucket =
        BackupLocation.Bucket.parse(text)
            .orElseThrow(
                () ->
                    settings.refuse(Flag.BACKUP_DIR, "must be a directory or s3://BUCKET/PREFIX"));
    return Optional.of(bucket);
  }

  private ServerConfig.Scrub scrub() throws ConfigException {
    long nanos = typed.nanos(Flag.SCRUB_INTERVAL).orElse(-1);
    if (nanos != 0 && nanos < LEAST_SCRUB_NANOS) {
      throw settings.refuse(
          Flag.SCRUB_INTERVAL, "must be 0, or a duration such as 12h or 30m, at least 1s");
    }
    return new ServerConfig.Scrub(nanos, typed.bytes(Flag.SCRUB_RATE_BYTES, 1, Long.MAX_VALUE));
  }
}
