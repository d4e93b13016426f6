package dev.keelson.server.config;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * All settings of a member, in the order of the help. The command line, the environment, the file,
 * the help and the documentation are derived from this table.
 */
public enum Flag {
  NAME(Section.MEMBER, "name", "default", "name of this member, unique in its cluster"),
  DATA_DIR(Section.MEMBER, "data-dir", "", "data directory (<name>.keelson when empty)"),
  WAL_DIR(Section.MEMBER, "wal-dir", "", "log directory (<data-dir>/member/wal when empty)"),
  LISTEN_CLIENT_URLS(
      Section.MEMBER,
      "listen-client-urls",
      "http://localhost:2379",
      "where clients are served, http://, https://, unix:// or unixs://; hosts are IPs or"
          + " localhost"),
  LISTEN_CLIENT_HTTP_URLS(
      Section.MEMBER,
      "listen-client-http-urls",
      "",
      "where clients are served over HTTP alone; listen-client-urls then speak gRPC alone"),
  LISTEN_METRICS_URLS(
      Section.MEMBER,
      "listen-metrics-urls",
      "",
      "more places for /metrics, /health, /livez and /readyz, and nothing else"),
  LISTEN_PEER_URLS(
      Section.MEMBER,
      "listen-peer-urls",
      "http://localhost:2380",
      "where peers are served; hosts are IPs or localhost"),

  SOCKET_REUSE_PORT(
      Section.MEMBER,
      "socket-reuse-port",
      "false",
      "share the ports above with processes that ask for it, too"),
  SOCKET_REUSE_ADDRESS(
      Section.MEMBER,
      "socket-reuse-address",
      "false",
      "take ports on which connections of an earlier run linger; a member always does"),

  ADVERTISE_CLIENT_URLS(
      Section.CLUSTER,
      "advertise-client-urls",
      "http://localhost:2379",
      "client URLs told to others; required when listen-client-urls is given"),
  INITIAL_ADVERTISE_PEER_URLS(
      Section.CLUSTER,
      "initial-advertise-peer-urls",
      "http://localhost:2380",
      "peer URLs told to others"),
  INITIAL_CLUSTER(
      Section.CLUSTER,
      "initial-cluster",
      "",
      "members at the birth of the cluster, name=url,... (<name>=<initial-advertise-peer-urls>"
          + " when empty)"),
  INITIAL_CLUSTER_STATE(Section.CLUSTER, "initial-cluster-state", "new", "'new' or 'existing'"),
  INITIAL_CLUSTER_TOKEN(
      Section.CLUSTER,
      "initial-cluster-token",
      "etcd-cluster",
      "keeps clusters apart that have equal members"),
  DISCOVERY_SRV(
      Section.CLUSTER,
      "discovery-srv",
      "",
      "domain whose SRV records _etcd-server-ssl._tcp and _etcd-server._tcp name the members, in"
          + " place of initial-cluster"),
  DISCOVERY_SRV_NAME(
      Section.CLUSTER,
      "discovery-srv-name",
      "",
      "suffix of the service in these records: _etcd-server-<suffix>"),
  DISCOVERY_ENDPOINTS(
      Section.CLUSTER,
      "discovery-endpoints",
      "",
      "another cluster, host:port,..., where the members of a new one register, in place of"
          + " initial-cluster"),
  DISCOVERY_TOKEN(
      Section.CLUSTER,
      "discovery-token",
      "",
      "name of the new cluster there; /_etcd/registry/<token>/_config/size has the number of its"
          + " members"),
  DISCOVERY_USER(
      Section.CLUSTER, "discovery-user", "", "user of that cluster, name or name:password"),
  DISCOVERY_PASSWORD(Section.CLUSTER, "discovery-password", "", "the user's password"),
  DISCOVERY_INSECURE_TRANSPORT(
      Section.CLUSTER,
      "discovery-insecure-transport",
      "true",
      "speak to that cluster without TLS, unless an https:// endpoint or a file asks for it"),
  DISCOVERY_CACERT(
      Section.CLUSTER, "discovery-cacert", "", "authorities of that cluster's certificates"),
  DISCOVERY_CERT(Section.CLUSTER, "discovery-cert", "", "certificate that is shown to it"),
  DISCOVERY_KEY(Section.CLUSTER, "discovery-key", "", "its private key"),
  STRICT_RECONFIG_CHECK(
      Section.CLUSTER,
      "strict-reconfig-check",
      "true",
      "refuse changes of the members that would leave no working majority"),
  MAX_LEARNERS(Section.CLUSTER, "max-learners", "1", "learners that the cluster may have"),
  AUTO_PROMOTE(
      Section.CLUSTER,
      "auto-promote",
      "false",
      "if this member is a learner, let it vote once it has caught up"),
  FORCE_NEW_CLUSTER(
      Section.CLUSTER,
      "force-new-cluster",
      "false",
      "make this member, with its data, the only one of its cluster: the majority is lost for"
          + " good"),
  REJOIN(
      Section.CLUSTER,
      "rejoin",
      "true",
      "rejoin under a new id if the data is lost, was replaced or is an old copy"),
  HEARTBEAT_INTERVAL(
      Section.CLUSTER, "heartbeat-interval", "100", "milliseconds between a leader's heartbeats"),
  ELECTION_TIMEOUT(
      Section.CLUSTER,
      "election-timeout",
      "1000",
      "milliseconds without a leader before an election; 5 heartbeats to 50000"),
  // Not etcd's 10000: etcd writes a small file then, Keelson flushes the store.
  SNAPSHOT_COUNT(
      Section.CLUSTER,
      "snapshot-count",
      "1000000",
      "applied entries after which the store is flushed and the log behind it may go; at most one"
          + " flush in as many milliseconds, so that etcd's 10000 does no harm"),
  SNAPSHOT_CATCHUP_ENTRIES(
      Section.CLUSTER,
      "snapshot-catchup-entries",
      "5000",
      "log entries kept behind that point for late followers"),

  LEASE_CHECKPOINT_INTERVAL(
      Section.CLUSTER,
      "lease-checkpoint-interval",
      "5m",
      "time between two records of what is left of a long lease; at least 1s"),

  QUOTA_BACKEND_BYTES(
      Section.LIMITS,
      "quota-backend-bytes",
      "0",
      "largest store; 0 is two fifths of its disk, a negative number is no quota"),
  AUTO_COMPACTION_MODE(
      Section.LIMITS,
      "auto-compaction-mode",
      "periodic",
      "'periodic' keeps the history of a time, 'revision' a number of revisions"),
  AUTO_COMPACTION_RETENTION(
      Section.LIMITS,
      "auto-compaction-retention",
      "0",
      "history that is kept: 5m, 1h30m, a plain number for hours, or a number of revisions; 0 keeps"
          + " all"),
  MAX_REQUEST_BYTES(
      Section.LIMITS, "max-request-bytes", "1572864", "largest client request; at most 32MiB"),
  MAX_TXN_OPS(Section.LIMITS, "max-txn-ops", "128", "operations in one branch of a transaction"),
  // Not etcd's four thousand million: every stream costs memory (MEM-bound).
  MAX_CONCURRENT_STREAMS(
      Section.LIMITS,
      "max-concurrent-streams",
      "10000",
      "requests and watches at one time on one client connection"),
  // Not etcd's 5s: shells and proxies ping more often, and a ping costs next to nothing.
  GRPC_KEEPALIVE_MIN_TIME(
      Section.LIMITS,
      "grpc-keepalive-min-time",
      "1s",
      "time that a client must leave between two pings; one that does not is disconnected"),
  GRPC_KEEPALIVE_INTERVAL(
      Section.LIMITS,
      "grpc-keepalive-interval",
      "2h",
      "silence of a client after which the member pings it; 0 is never"),
  GRPC_KEEPALIVE_TIMEOUT(
      Section.LIMITS,
      "grpc-keepalive-timeout",
      "20s",
      "time for the answer, after which the connection is closed; 0 is no ping either"),
  WATCH_PROGRESS_NOTIFY_INTERVAL(
      Section.LIMITS,
      "watch-progress-notify-interval",
      "10m",
      "time between two progress messages to an idle watch that asked for them; at least 100ms"),
  CORS(
      Section.LIMITS,
      "cors",
      "*",
      "origins whose pages may read answers over HTTP, scheme://host:port,...; '*' for all;"
          + " 'loopback' adds pages on loopback addresses and refuses all unlisted origins"),
  HOST_WHITELIST(
      Section.LIMITS,
      "host-whitelist",
      "*",
      "host names by which the client port may be called over HTTP, name,...; '*' for all"),

  ENABLE_GRPC_GATEWAY(
      Section.LIMITS, "enable-grpc-gateway", "true", "serve the API as JSON too, below /v3/"),

  CERT_FILE(
      Section.TLS,
      "cert-file",
      "",
      "certificate for clients, with its chain, in PEM; for https://"),
  KEY_FILE(Section.TLS, "key-file", "", "its private key, in PEM: PKCS#1, SEC1 or PKCS#8"),
  TRUSTED_CA_FILE(
      Section.TLS,
      "trusted-ca-file",
      "",
      "authorities of clients' certificates, in PEM; clients then need one"),
  CLIENT_CERT_AUTH(
      Section.TLS,
      "client-cert-auth",
      "false",
      "demand a certificate of clients; its common name is their user"),
  CLIENT_CERT_ALLOWED_HOSTNAME(
      Section.TLS,
      "client-cert-allowed-hostname",
      "",
      "names of which a client's certificate must be valid for one, name,..."),
  CLIENT_CRL_FILE(
      Section.TLS, "client-crl-file", "", "revocation list for clients' certificates, DER or PEM"),
  CLIENT_CERT_FILE(
      Section.TLS,
      "client-cert-file",
      "",
      "certificate for connections of the member's own to the client port; cert-file when empty"),
  CLIENT_KEY_FILE(Section.TLS, "client-key-file", "", "its private key"),
  AUTO_TLS(
      Section.TLS,
      "auto-tls",
      "false",
      "issue a certificate for clients unless there is one; they can't verify it"),
  PEER_CERT_FILE(
      Section.TLS,
      "peer-cert-file",
      "",
      "certificate for peers, with its chain, in PEM; for https:// between members"),
  PEER_KEY_FILE(Section.TLS, "peer-key-file", "", "its private key"),
  PEER_TRUSTED_CA_FILE(
      Section.TLS,
      "peer-trusted-ca-file",
      "",
      "authorities of peers' certificates, in PEM; peers then need one"),
  PEER_CLIENT_CERT_AUTH(
      Section.TLS, "peer-client-cert-auth", "false", "demand a certificate of peers"),
  PEER_CERT_ALLOWED_CN(
      Section.TLS,
      "peer-cert-allowed-cn",
      "",
      "common names of which a peer's certificate must have one, name,..."),
  PEER_CERT_ALLOWED_HOSTNAME(
      Section.TLS,
      "peer-cert-allowed-hostname",
      "",
      "names of which a peer's certificate must be valid for one, name,..."),
  PEER_CRL_FILE(
      Section.TLS, "peer-crl-file", "", "revocation list for peers' certificates, DER or PEM"),
  PEER_CLIENT_CERT_FILE(
      Section.TLS,
      "peer-client-cert-file",
      "",
      "certificate for connections to peers; peer-cert-file when empty"),
  PEER_CLIENT_KEY_FILE(Section.TLS, "peer-client-key-file", "", "its private key"),
  PEER_AUTO_TLS(
      Section.TLS,
      "peer-auto-tls",
      "false",
      "issue a certificate for peers unless there is one; they can't verify it"),
  PEER_SKIP_CLIENT_SAN_VERIFICATION(
      Section.TLS,
      "peer-skip-client-san-verification",
      "false",
      "let a peer connect from an address that its certificate does not name"),
  SELF_SIGNED_CERT_VALIDITY(
      Section.TLS,
      "self-signed-cert-validity",
      "1",
      "years that certificates of auto-tls and peer-auto-tls are valid"),
  CIPHER_SUITES(
      Section.TLS,
      "cipher-suites",
      "",
      "suites of TLS 1.2 in the order of preference, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,..."),
  TLS_MIN_VERSION(Section.TLS, "tls-min-version", "TLS1.2", "'TLS1.2' or 'TLS1.3'"),
  TLS_MAX_VERSION(Section.TLS, "tls-max-version", "", "the same; the newest when empty"),

  AUTH_TOKEN(
      Section.AUTH,
      "auth-token",
      "simple",
      "tokens that a login hands out: 'simple', 'jwt,sign-method=M,...' or empty for none"),
  AUTH_TOKEN_TTL(
      Section.AUTH,
      "auth-token-ttl",
      "300",
      "seconds that a simple token lives without being used"),
  BCRYPT_COST(
      Section.AUTH,
      "bcrypt-cost",
      "10",
      "cost of a password's hash, 4 to 31; each step doubles it"),

  WAL_SEGMENT_BYTES(
      Section.RESOURCES, "wal-segment-bytes", "67108864", "size of one file of the log"),
  WAL_CACHE_BYTES(
      Section.RESOURCES,
      "wal-cache-bytes",
      "1048576",
      "recent log entries kept in memory for followers"),
  BLOCK_CACHE_BYTES(
      Section.RESOURCES,
      "block-cache-bytes",
      "134217728",
      "blocks of the store kept in memory; less by default beside a small heap"),
  MEMTABLE_BYTES(
      Section.RESOURCES,
      "memtable-bytes",
      "67108864",
      "changes gathered in memory before the store writes them; less by default beside a small"
          + " heap"),
  SNAPSHOT_SEND_RATE_BYTES(
      Section.RESOURCES,
      "snapshot-send-rate-bytes",
      "0",
      "bytes a second when a snapshot is sent to a follower; 0 is no bound"),
  SNAPSHOT_SAVE_RATE_BYTES(
      Section.RESOURCES,
      "snapshot-save-rate-bytes",
      "0",
      "bytes a second that are read while clients save snapshots, each of which reads the store"
          + " twice; 0 is no bound"),

  SCRUB_INTERVAL(
      Section.RESOURCES,
      "scrub-interval",
      "24h",
      "time from one reading of all files for damage to the next; 0 is never"),
  SCRUB_RATE_BYTES(
      Section.RESOURCES, "scrub-rate-bytes", "5000000", "bytes a second of that reading"),

  BACKUP_DIR(
      Section.BACKUP,
      "backup-dir",
      "",
      "directory or s3://BUCKET/PREFIX for backups that the leader writes; the members of a cluster"
          + " may share it. Without it none are written"),
  BACKUP_INTERVAL(Section.BACKUP, "backup-interval", "1h", "time from one backup to the next"),
  BACKUP_KEEP(
      Section.BACKUP,
      "backup-keep",
      "24",
      "number of newest backups that are kept regardless of age; 1 if only --backup-retention is"
          + " set"),
  BACKUP_RETENTION(
      Section.BACKUP,
      "backup-retention",
      "",
      "how long each backup is kept, such as 168h; by default --backup-keep times"
          + " --backup-interval"),

  LOG_LEVEL(Section.LOG, "log-level", "info", "'debug', 'info', 'warn' or 'error'"),
  LOG_FORMAT(
      Section.LOG,
      "log-format",
      "console",
      "'console' for people, or 'json' with etcd's field names"),
  LOG_OUTPUTS(
      Section.LOG, "log-outputs", "default", "'stderr', which is the default, 'stdout' and files"),
  ENABLE_LOG_ROTATION(
      Section.LOG,
      "enable-log-rotation",
      "false",
      "begin a new file when that of log-outputs is full"),
  LOG_ROTATION_CONFIG_JSON(
      Section.LOG,
      "log-rotation-config-json",
      "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\":"
          + " false}",
      "when: MiB of a file, then days and number of former files that are kept, 0 for all"),
  WARNING_APPLY_DURATION(
      Section.LOG,
      "warning-apply-duration",
      "100ms",
      "time to apply a batch of writes above which it is logged and counted"),
  WARNING_UNARY_REQUEST_DURATION(
      Section.LOG,
      "warning-unary-request-duration",
      "300ms",
      "time to answer a request above which it is logged; one line a second for each method"),
  METRICS(Section.LOG, "metrics", "basic", "'basic', or 'extensive' for the duration of calls too"),
  ENABLE_DISTRIBUTED_TRACING(
      Section.LOG,
      "enable-distributed-tracing",
      "false",
      "send calls as spans to an OpenTelemetry collector: those that their client traces, and some"
          + " more"),
  DISTRIBUTED_TRACING_ADDRESS(
      Section.LOG,
      "distributed-tracing-address",
      "localhost:4317",
      "where it takes OTLP over gRPC, without TLS"),
  DISTRIBUTED_TRACING_SERVICE_NAME(
      Section.LOG,
      "distributed-tracing-service-name",
      "etcd",
      "service that the spans belong to, the same for all members"),
  DISTRIBUTED_TRACING_INSTANCE_ID(
      Section.LOG,
      "distributed-tracing-instance-id",
      "",
      "name of this member there, unique in the service"),
  DISTRIBUTED_TRACING_SAMPLING_RATE(
      Section.LOG,
      "distributed-tracing-sampling-rate",
      "0",
      "calls of a million that are sent though their client does not trace them"),

  CONFIG_FILE(
      Section.COMMAND, "config-file", "", "YAML file of these settings; flags and environment win"),
  VERSION(Section.COMMAND, "version", "false", "print the version and exit"),
  HELP(Section.COMMAND, "help", "false", "print this help and exit"),
  /** For the supervisor: its members must end with it, even when it is killed. */
  STOP_WITH_STDIN(Section.HIDDEN, "stop-with-stdin", "false", "stop when standard input is closed");

  /** The headings of the help. */
  public enum Section {
    MEMBER("Member"),
    CLUSTER("Cluster"),
    LIMITS("Limits"),
    TLS("TLS"),
    AUTH("Authentication"),
    RESOURCES("Resources"),
    BACKUP("Backups"),
    LOG("Log"),
    COMMAND("Command"),
    HIDDEN("");

    private final String title;

    Section(String title) {
      this.title = title;
    }

    public String title() {
      return title;
    }
  }

  private final Section section;
  private final String flagName;
  private final String defaultText;
  private final String meaning;

  Flag(Section section, String flagName, String defaultText, String meaning) {
    this.section = section;
    this.flagName = flagName;
    this.defaultText = defaultText;
    this.meaning = meaning;
  }

  static Optional<Flag> named(String name) {
    return Arrays.stream(values()).filter(flag -> flag.flagName.equals(name)).findFirst();
  }

  /** The names for suggestions. */
  static List<String> visibleNames() {
    return Arrays.stream(values())
        .filter(flag -> flag.section != Section.HIDDEN)
        .map(Flag::flagName)
        .toList();
  }

  public Section section() {
    return section;
  }

  /** The name without dashes. */
  public String flagName() {
    return flagName;
  }

  public String defaultText() {
    return defaultText;
  }

  public String meaning() {
    return meaning;
  }

  boolean isBoolean() {
    return defaultText.equals("false") || defaultText.equals("true");
  }

  /** Whether the flag asks for an action, such as help: environment and file do not have it. */
  boolean isCommandLineOnly() {
    return isBoolean() && (section == Section.COMMAND || section == Section.HIDDEN);
  }
}
